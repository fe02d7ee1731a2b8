/** The native API over gRPC ({@code holdfast.v1}), and the streams of workers. */
@NullMarked
package io.holdfast.ingress.grpc;

import org.jspecify.annotations.NullMarked;
