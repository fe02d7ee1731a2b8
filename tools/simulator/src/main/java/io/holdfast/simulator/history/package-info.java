/**
 * The requests and responses of clients, and a checker for linearizability: could one object per gid have given them?
 * <p>
 * It does not depend on the simulator: any program that knows when a request was sent and when its response arrived can
 * use it, in virtual or real time.
 */
@NullMarked
package io.holdfast.simulator.history;

import org.jspecify.annotations.NullMarked;
