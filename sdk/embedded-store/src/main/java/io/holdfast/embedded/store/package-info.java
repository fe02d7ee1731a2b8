/** Durable storage for the embedded coordinator. */
@NullMarked
package io.holdfast.embedded.store;

import org.jspecify.annotations.NullMarked;
