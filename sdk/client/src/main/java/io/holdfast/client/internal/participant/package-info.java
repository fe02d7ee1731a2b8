/** Invokes the participants of this process through their fences. Internal: may change in any release. */
@NullMarked
package io.holdfast.client.internal.participant;

import org.jspecify.annotations.NullMarked;
