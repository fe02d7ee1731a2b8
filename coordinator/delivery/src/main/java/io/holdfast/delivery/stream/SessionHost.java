package io.holdfast.delivery.stream;

import io.holdfast.api.internal.BranchAddress;
import io.holdfast.auth.Principal;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What a {@link WorkerSession} needs from its node. Called on the event loops of all sessions. */
public interface SessionHost {

    /** Decides who may open a stream. Immutable: a change of the settings yields another instance. */
    interface Policy {

        /** Explains why a principal may not have a stream with these branches; null if it may. A worker offers none. */
        @Nullable
        String refusal(Principal principal, Set<BranchAddress> offered);
    }

    Policy policy();

    /** The group to which this node belongs; empty for none. */
    String group();

    StreamStatistics statistics();

    /** Registers an authorized session. Returns false if too many are connected. */
    boolean join(WorkerSession session);

    /** The session has been welcomed, and accepts calls from now on. */
    void arrived(WorkerSession session);

    /** The capacity of a session has changed. */
    void changed();

    /** The stream has ended, possibly before it joined. */
    void leave(WorkerSession session);
}
