/** Verifies that the undo log of an AT statement covers the rows that it has written. */
@NullMarked
package io.holdfast.agent.statement;

import org.jspecify.annotations.NullMarked;
