/** Ends at Holdfast what dtm does not finish. */
@NullMarked
package io.holdfast.move.takeover;

import org.jspecify.annotations.NullMarked;
