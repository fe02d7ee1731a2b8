/** The operations that the REST and gRPC interfaces share. */
@NullMarked
package io.holdfast.ingress.api;

import org.jspecify.annotations.NullMarked;
