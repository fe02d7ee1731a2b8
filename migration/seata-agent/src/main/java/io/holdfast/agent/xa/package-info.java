/** Repairs the client's XA connections. */
@NullMarked
package io.holdfast.agent.xa;

import org.jspecify.annotations.NullMarked;
