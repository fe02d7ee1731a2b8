package io.holdfast.agent.persistence;

import org.jspecify.annotations.Nullable;

/** Learns that a session has discarded writes without having sent them. */
@FunctionalInterface
public interface DiscardListener {

    /** @param xid that of the thread which has queued the writes */
    void onDiscard(@Nullable String xid, String event);
}
