/** Decides whether a command may reach the engine, and what a caller may read. Start with {@link io.holdfast.admission.Admission}. */
@NullMarked
package io.holdfast.admission;

import org.jspecify.annotations.NullMarked;
