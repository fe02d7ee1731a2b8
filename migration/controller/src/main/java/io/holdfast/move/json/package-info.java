/** JSON mapping of the controller's records. */
@NullMarked
package io.holdfast.move.json;

import org.jspecify.annotations.NullMarked;
