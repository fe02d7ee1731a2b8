/** The HTTP port that all protocols share: request filters, limits on connections and memory, the fast path, and error responses. */
@NullMarked
package io.holdfast.ingress.http;

import org.jspecify.annotations.NullMarked;
