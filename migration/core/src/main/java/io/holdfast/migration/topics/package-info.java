/** Compares and copies topic subscriptions. */
@NullMarked
package io.holdfast.migration.topics;

import org.jspecify.annotations.NullMarked;
