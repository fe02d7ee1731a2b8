/** What the requests and calls of a transaction carry: trace context, baggage and log fields. */
@NullMarked
package io.holdfast.runtime.call;

import org.jspecify.annotations.NullMarked;
