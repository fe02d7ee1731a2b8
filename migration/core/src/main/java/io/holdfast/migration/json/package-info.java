/** Binds records to JSON. */
@NullMarked
package io.holdfast.migration.json;

import org.jspecify.annotations.NullMarked;
