/** Shared parts of the REST and the gRPC interface: operations, limits, and the description of transactions. */
@NullMarked
package io.holdfast.server.api;

import org.jspecify.annotations.NullMarked;
