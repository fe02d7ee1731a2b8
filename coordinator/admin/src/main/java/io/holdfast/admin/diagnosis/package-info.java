/** Shared parts of the REST and the gRPC interface: operations, limits, and the description of transactions. */
@NullMarked
package io.holdfast.admin.diagnosis;

import org.jspecify.annotations.NullMarked;
