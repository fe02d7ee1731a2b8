/** Starts global transactions for annotated methods, and connects them to the surrounding Spring context. Not part of the public API. */
@NullMarked
package io.holdfast.spring.internal.caller;

import org.jspecify.annotations.NullMarked;
