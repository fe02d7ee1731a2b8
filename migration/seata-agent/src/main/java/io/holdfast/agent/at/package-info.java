/** Repairs the undo logs of AT mode. */
@NullMarked
package io.holdfast.agent.at;

import org.jspecify.annotations.NullMarked;
