/** Registers participant beans, selects their fences and invokes their operations. Not part of the public API. */
@NullMarked
package io.holdfast.spring.internal.participant;

import org.jspecify.annotations.NullMarked;
