/** Repairs the client's TCC fence. */
@NullMarked
package io.holdfast.agent.fence;

import org.jspecify.annotations.NullMarked;
