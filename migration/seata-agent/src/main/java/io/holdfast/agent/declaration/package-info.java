/** Verifies that annotated methods run in their transaction or branch. */
@NullMarked
package io.holdfast.agent.declaration;

import org.jspecify.annotations.NullMarked;
