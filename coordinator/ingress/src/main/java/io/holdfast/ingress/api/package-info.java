/** The operations of the native API that REST and gRPC share. */
@NullMarked
package io.holdfast.ingress.api;

import org.jspecify.annotations.NullMarked;
