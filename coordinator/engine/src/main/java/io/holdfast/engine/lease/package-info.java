/**
 * The coordinator's side of a lease: when it gives up a call, without threads or I/O. The worker's side is
 * {@link io.holdfast.api.internal.Lease}. Together they ensure that a branch never has two calls in flight. The server and
 * the simulator run the same code.
 */
@NullMarked
package io.holdfast.engine.lease;

import org.jspecify.annotations.NullMarked;
