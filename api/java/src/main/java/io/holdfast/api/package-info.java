/**
 * Annotations, exceptions and enums that applications share with the coordinator. Start at {@link io.holdfast.api.Branch}.
 * <p>
 * Requires Java 17 and depends only on annotations.
 */
@NullMarked
package io.holdfast.api;

import org.jspecify.annotations.NullMarked;
