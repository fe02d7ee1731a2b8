/** The link to a server or a group of servers, over gRPC. */
@NullMarked
package io.holdfast.client.remote;

import org.jspecify.annotations.NullMarked;
