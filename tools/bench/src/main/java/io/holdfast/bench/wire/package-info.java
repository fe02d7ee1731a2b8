/** Clients for the load: a minimal HTTP/1.1 client, dtm's interface and the native stream. */
@NullMarked
package io.holdfast.bench.wire;

import org.jspecify.annotations.NullMarked;
