/** Authenticates callers and enforces their roles on each operation. */
@NullMarked
package io.holdfast.admission.access;

import org.jspecify.annotations.NullMarked;
