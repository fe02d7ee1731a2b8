/** Refuses work that a global transaction hands to a thread without its xid, where no rollback would undo it. */
@NullMarked
package io.holdfast.agent.handoff;

import org.jspecify.annotations.NullMarked;
