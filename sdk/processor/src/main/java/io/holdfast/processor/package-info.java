/** Compile-time checks for branch interfaces, payloads, participants and callers. See {@link io.holdfast.processor.HoldfastProcessor}. */
@NullMarked
package io.holdfast.processor;

import org.jspecify.annotations.NullMarked;
