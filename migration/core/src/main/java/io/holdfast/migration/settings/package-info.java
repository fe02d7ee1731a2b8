/** Reads {@code move.yaml}. */
@NullMarked
package io.holdfast.migration.settings;

import org.jspecify.annotations.NullMarked;
