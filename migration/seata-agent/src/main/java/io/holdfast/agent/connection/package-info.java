/** Verifies that the writes of a thread take part in its global transaction. */
@NullMarked
package io.holdfast.agent.connection;

import org.jspecify.annotations.NullMarked;
