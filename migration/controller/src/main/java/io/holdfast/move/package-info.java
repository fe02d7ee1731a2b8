/** Moves a platform from another engine to Holdfast while it runs: the commands. */
@NullMarked
package io.holdfast.move;

import org.jspecify.annotations.NullMarked;
