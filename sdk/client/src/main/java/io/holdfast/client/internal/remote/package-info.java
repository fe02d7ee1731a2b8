/** The gRPC connection to a server or cluster. Internal: may change in any release. */
@NullMarked
package io.holdfast.client.internal.remote;

import org.jspecify.annotations.NullMarked;
