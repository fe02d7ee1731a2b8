/** Calls to participants over HTTP and gRPC, the check of their addresses, and the trace context that they receive. */
@NullMarked
package io.holdfast.delivery.participant;

import org.jspecify.annotations.NullMarked;
