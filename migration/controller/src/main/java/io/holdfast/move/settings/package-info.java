/** What a person decides about a move. */
@NullMarked
package io.holdfast.move.settings;

import org.jspecify.annotations.NullMarked;
