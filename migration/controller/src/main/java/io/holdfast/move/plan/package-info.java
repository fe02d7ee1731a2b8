/** Finds the blockers of a migration in advance. */
@NullMarked
package io.holdfast.move.plan;

import org.jspecify.annotations.NullMarked;
