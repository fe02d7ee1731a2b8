/** The settings that can change at run time, and their sources. */
@NullMarked
package io.holdfast.admission.settings;

import org.jspecify.annotations.NullMarked;
