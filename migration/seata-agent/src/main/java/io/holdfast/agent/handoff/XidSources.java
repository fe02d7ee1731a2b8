package io.holdfast.agent.handoff;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** The xids that a thread may bind again, and the one that it has bound without a known source. Confined to that thread. */
final class XidSources {

    /** Far above the depth of nested transactions. */
    private static final int MAX_KNOWN = 64;

    private final Deque<String> known = new ArrayDeque<>();
    private @Nullable Origin handover;

    /** For an xid that this thread has begun or received. */
    void admit(String xid) {
        if (handoverOf(xid) != null) {
            handover = null;
        }
        known.remove(xid);
        if (known.size() == MAX_KNOWN) {
            known.removeLast();
        }
        known.addFirst(xid);
    }

    /** The resumption of a suspended xid changes nothing, whoever binds it. */
    boolean hasSeen(String xid) {
        return known.contains(xid) || handoverOf(xid) != null;
    }

    void noteHandover(String xid) {
        handover = new Origin(xid, Submitter.HANDOVER);
    }

    @Nullable
    Origin handoverOf(String xid) {
        return handover != null && handover.isOf(xid) ? handover : null;
    }

    void clear() {
        known.clear();
        handover = null;
    }
}
