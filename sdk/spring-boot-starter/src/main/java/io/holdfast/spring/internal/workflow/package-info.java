/** Detects workflow code that would behave differently in a replay. Not part of the public API. */
@NullMarked
package io.holdfast.spring.internal.workflow;

import org.jspecify.annotations.NullMarked;
