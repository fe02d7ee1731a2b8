/**
 * When a worker may begin a call, and when the call is given up, without threads and network. Together both rules
 * ensure that a branch never has two calls under way. The server and the simulator run the same code.
 */
@NullMarked
package io.holdfast.engine.lease;

import org.jspecify.annotations.NullMarked;
