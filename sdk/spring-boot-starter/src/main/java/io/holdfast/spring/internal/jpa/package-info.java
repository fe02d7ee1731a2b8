/** Tracks the state of JPA entities to detect stale or unsaved changes. Not part of the public API. */
@NullMarked
package io.holdfast.spring.internal.jpa;

import org.jspecify.annotations.NullMarked;
