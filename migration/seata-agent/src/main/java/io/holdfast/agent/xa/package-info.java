/** Keeps the statements of an XA branch inside that branch, and all others outside it. */
@NullMarked
package io.holdfast.agent.xa;

import org.jspecify.annotations.NullMarked;
