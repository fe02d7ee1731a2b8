/** Checks the definitions and runs of Saga state machines. */
@NullMarked
package io.holdfast.agent.machine;

import org.jspecify.annotations.NullMarked;
