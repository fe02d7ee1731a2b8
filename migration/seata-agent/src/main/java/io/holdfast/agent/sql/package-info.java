/** Reads SQL text without parsing it. */
@NullMarked
package io.holdfast.agent.sql;

import org.jspecify.annotations.NullMarked;
