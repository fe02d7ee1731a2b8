package io.holdfast.node.cluster;

import io.holdfast.node.config.ClusterConfig;
import io.holdfast.runtime.Leadership;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Combines what the engine and the log of this node know about the leader. Thread-safe. */
public final class LeaderWatch implements Leadership {

    private final CurrentMembers members;
    private final String self;
    private boolean serving;
    private String leader = "";
    private Place place = new Place.Nowhere();
    private CompletableFuture<Void> change = new CompletableFuture<>();

    /** @param self id of this node */
    public LeaderWatch(CurrentMembers members, String self) {
        this.members = members;
        this.self = self;
    }

    /** Whether the engine of this node takes commands. */
    public void serving(boolean now) {
        update(now, null);
    }

    /** The leader of the group according to the log of this node; empty if there is none. */
    public void leader(String id) {
        update(null, id);
    }

    /** The leader may be a new member, or have a new address. */
    public void membersChanged() {
        update(null, null);
    }

    private void update(@Nullable Boolean nowServing, @Nullable String nowLeads) {
        CompletableFuture<Void> told;
        synchronized (this) {
            serving = nowServing == null ? serving : nowServing;
            leader = nowLeads == null ? leader : nowLeads;
            Place found = find();
            if (found.equals(place)) {
                return;
            }
            place = found;
            told = change;
            change = new CompletableFuture<>();
        }
        told.complete(null);
    }

    private Place find() {
        // The log knows first that this node no longer leads; a slow disk can delay this news to the engine.
        if (serving && leader.equals(self)) {
            return new Place.Here();
        }
        // A leader that takes no commands yet knows no other node to forward them to.
        Optional<ClusterConfig.Member> other = leader.equals(self) ? Optional.empty() : members.find(leader);
        return other.<Place>map(member -> new Place.There(member.id(), member.api())).orElseGet(Place.Nowhere::new);
    }

    @Override
    public synchronized Place place() {
        return place;
    }

    @Override
    public synchronized CompletableFuture<Void> change() {
        return change;
    }
}
