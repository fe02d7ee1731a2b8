/** Compares business values with their deserialized copies. */
@NullMarked
package io.holdfast.agent.value;

import org.jspecify.annotations.NullMarked;
