/** Compares and copies the topic subscriptions of two engines. */
@NullMarked
package io.holdfast.move.topics;

import org.jspecify.annotations.NullMarked;
