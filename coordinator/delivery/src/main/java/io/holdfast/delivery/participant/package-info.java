/** Calls to URLs by this process, over HTTP, JSON-RPC and gRPC. A coordinator and a worker use the same code. */
@NullMarked
package io.holdfast.delivery.participant;

import org.jspecify.annotations.NullMarked;
