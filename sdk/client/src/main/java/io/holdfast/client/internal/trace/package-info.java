/** Spans, trace propagation and the logging context of transactions. */
@NullMarked
package io.holdfast.client.internal.trace;

import org.jspecify.annotations.NullMarked;
