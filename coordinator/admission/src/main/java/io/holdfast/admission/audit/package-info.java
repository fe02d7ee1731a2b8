/** The audit log of commands, refusals and settings changes. */
@NullMarked
package io.holdfast.admission.audit;

import org.jspecify.annotations.NullMarked;
