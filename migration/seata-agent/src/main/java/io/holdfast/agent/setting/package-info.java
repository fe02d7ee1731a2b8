/** The system properties of the agent. */
@NullMarked
package io.holdfast.agent.setting;

import org.jspecify.annotations.NullMarked;
