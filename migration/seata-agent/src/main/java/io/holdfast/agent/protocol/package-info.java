/** Tells the server about the agent and its vetoes, within Seata's protocol. */
@NullMarked
package io.holdfast.agent.protocol;

import org.jspecify.annotations.NullMarked;
