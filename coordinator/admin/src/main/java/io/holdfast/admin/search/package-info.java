/** Searches transactions by the conditions that the engine's list does not support. */
@NullMarked
package io.holdfast.admin.search;

import org.jspecify.annotations.NullMarked;
