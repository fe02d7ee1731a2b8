/** The interface between the admission of a command and its steps. */
@NullMarked
package io.holdfast.admission.step;

import org.jspecify.annotations.NullMarked;
