/** What has to be right before a move goes on. */
@NullMarked
package io.holdfast.move.gate;

import org.jspecify.annotations.NullMarked;
