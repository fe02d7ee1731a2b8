/** Finds tables, values and database settings whose writes a client cannot undo or can lose. */
@NullMarked
package io.holdfast.agent.table;

import org.jspecify.annotations.NullMarked;
