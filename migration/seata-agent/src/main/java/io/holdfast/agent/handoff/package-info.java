/** Refuses work that a global transaction hands to a thread or a service without its xid, where no rollback would undo it. */
@NullMarked
package io.holdfast.agent.handoff;

import org.jspecify.annotations.NullMarked;
