/** Bounded memory. */
@NullMarked
package io.holdfast.agent.cache;

import org.jspecify.annotations.NullMarked;
