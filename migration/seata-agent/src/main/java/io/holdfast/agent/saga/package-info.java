/** Repairs the client's state machine engine. */
@NullMarked
package io.holdfast.agent.saga;

import org.jspecify.annotations.NullMarked;
