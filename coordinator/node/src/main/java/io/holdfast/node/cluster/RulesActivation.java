package io.holdfast.node.cluster;

import io.holdfast.core.Command;
import io.holdfast.core.Core;
import io.holdfast.engine.Engine;
import io.holdfast.node.config.ClusterConfig;
import io.holdfast.runtime.Leadership;
import java.io.IOException;
import java.util.function.BooleanSupplier;

/**
 * Lets a group apply entries by the newest rules of the core. The leader does it as soon as every member knows them: a node of an earlier
 * release would come to another state. For one thread, which it blocks.
 */
public final class RulesActivation {

    private static final long ASK_AGAIN_MILLIS = 1_000;

    private final CurrentMembers members;
    private final Leadership leadership;
    private final ClusterJoin.Peers peers;

    public RulesActivation(CurrentMembers members, Leadership leadership, ClusterJoin.Peers peers) {
        this.members = members;
        this.leadership = leadership;
        this.peers = peers;
    }

    /** Returns when the newest rules are active, or the engine is no longer needed. */
    public void await(Engine engine, BooleanSupplier isNeeded) throws InterruptedException {
        while (isNeeded.getAsBoolean() && engine.activeVersion() < Core.VERSION) {
            if (leadership.place() instanceof Leadership.Place.Here && allKnowThem()) {
                // If the answer is lost, the next round orders it again.
                var unused = engine.submit(new Command.Activate(Core.VERSION));
            }
            Thread.sleep(ASK_AGAIN_MILLIS);
        }
    }

    private boolean allKnowThem() throws InterruptedException {
        for (ClusterConfig.Member member : members.others()) {
            try {
                if (peers.ask(member.api()).coreVersion() < Core.VERSION) {
                    return false;
                }
            } catch (IOException e) {
                return false;
            }
        }
        return true;
    }
}
