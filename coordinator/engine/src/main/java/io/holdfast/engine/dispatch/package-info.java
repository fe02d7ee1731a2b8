/**
 * Makes the owed calls: decides when, to which participant, and how many at once. Everything here is volatile: after a
 * restart the obligations follow from the state of the core, and attempts are counted anew.
 */
@NullMarked
package io.holdfast.engine.dispatch;

import org.jspecify.annotations.NullMarked;
