/** Explains one transaction: its state, what it waits for, and what happens without intervention. */
@NullMarked
package io.holdfast.admin.diagnosis;

import org.jspecify.annotations.NullMarked;
