/** The gRPC stream over which a worker or a connected service receives leased calls and returns their results. */
@NullMarked
package io.holdfast.delivery.stream;

import org.jspecify.annotations.NullMarked;
