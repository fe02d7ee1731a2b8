package io.holdfast.proxy;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.discovery.NameUse;
import io.holdfast.migration.journal.Completion;
import io.holdfast.migration.settings.RoutingKeys;
import io.holdfast.migration.settings.Settings;
import io.holdfast.protocol.dtm.DtmIds;
import io.holdfast.router.internal.journal.CurrentRules;
import io.holdfast.router.internal.journal.Database;
import io.holdfast.router.internal.journal.Journal;
import io.holdfast.router.internal.journal.JournalId;
import io.holdfast.router.internal.journal.Row;
import io.holdfast.router.internal.journal.RulesTable;
import io.holdfast.router.internal.journal.Statements;
import io.holdfast.router.journal.JournalException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Decides which engine owns a gid. The journal is read for every request, so no instance acts on a stale route. Thread-safe. */
final class Placement {

    /** @param row the journal entry of the gid; null if it has none */
    record Route(Upstream upstream, @Nullable Row row) {}

    private final Settings settings;
    private final List<Upstream> upstreams;
    private final Journal journal;
    private final Statements statements;
    private final CurrentRules rules;
    private volatile Phase lastPhase = new Phase(0, false, null);
    private final GidLookup lookup;
    private final IssuedGids issued;
    private final TopicRouting topics;
    private final Supplier<NameUse> nameUse;

    Placement(Settings settings, Database database, Journal journal, List<Upstream> upstreams, GidLookup lookup,
            IssuedGids issued, TopicRouting topics, Supplier<NameUse> nameUse) {
        this.settings = settings;
        this.upstreams = upstreams;
        this.journal = journal;
        this.statements = new Statements(database);
        this.rules = new CurrentRules(new RulesTable(database, settings.service()), Set.copyOf(settings.upstreams()));
        this.lookup = lookup;
        this.issued = issued;
        this.topics = topics;
        this.nameUse = nameUse;
    }

    /** Pins a new transaction, or counts another attempt of a known one, which rules out a failover. */
    Route pin(Call call) throws Unroutable {
        String gid = journalGid(call);
        RoutingKeys keys = RoutingKeys.of(settings.keys(), call);
        while (true) {
            CurrentRules.Now now = rules.now();
            Upstream chosen = named(
                    now.rules().choose(settings.service(), keys.key(), keys.merchant(), keys.domain()).upstream());
            Upstream target;
            Upstream owner;
            try {
                Upstream old = upstreams.getFirst();
                target = !maySplit(phase().isDrained()) && topics.allows(call, chosen, phase()) ? chosen : old;
                owner = search(call.gid(), target);
            } catch (Unroutable e) {
                Row known = journal.findByGid(gid);
                if (known == null) {
                    rules.readAfter(now.seen());
                    if (rules.now().seen() == now.seen()) {
                        throw e;
                    }
                    continue;
                }
                target = named(known.upstream());
                owner = target;
            }
            Row row = journal.fix(new Journal.Fixing(JournalId.ofGid(gid), gid, (owner == null ? target : owner).name(),
                    owner == null && !target.equals(chosen) ? chosen.name() : null, now.followed(), now.seen()));
            if (row != null) {
                // Gids that end like those of the Java router can share a key, and then share its upstream.
                return row.gid().equals(gid)
                        ? routeOf(row)
                        : new Route(Objects.requireNonNullElse(search(call.gid(), null), named(row.upstream())), null);
            }
            rules.readAfter(now.seen());
        }
    }

    /** Returns whether a client may send a later request of its transaction directly to the old engine. */
    private boolean maySplit(boolean isDraining) {
        return upstreams.getFirst().isActive() && switch (nameUse.get()) {
            case SHARED -> true;
            case UNKNOWN -> !isDraining;
            case EXCLUSIVE -> false;
        };
    }

    /** Returns the route of an existing transaction; null if no engine has it. */
    @Nullable
    Route find(Call call) throws Unroutable {
        Row row = journal.findByGid(journalGid(call));
        if (row != null) {
            return routeOf(row);
        }
        Upstream owner = searchEngines(call.gid(), null);
        return owner == null ? null : new Route(owner, null);
    }

    /** Throws if a takeover has begun since the route was read: dtm reports a transaction that was stopped for it as failed. */
    void requireUnchanged(Call call, Route route) throws Unroutable {
        Row row = journal.findByGid(call.gid());
        if (row != null && !routeOf(row).upstream().equals(route.upstream())) {
            throw beingTransferred();
        }
    }

    /** Throws if dtm has reported the failure of a gid with another spelling. It may stem from a takeover, which the journal knows only by that spelling. */
    void requireStoredSpelling(Call call, Route route, Reply reply) throws Unroutable {
        if (route.upstream().isHoldfast() || !reply.mentionsFailedStatus()) {
            return;
        }
        JsonNode stored = GidLookup.stored(route.upstream(), call.gid(), GidLookup.OUTAGE_TIMEOUT);
        if (stored == null) {
            throw new Unroutable(route.upstream().name() + " did not confirm the outcome; retry later");
        }
        String spelling = stored.path("gid").asText(call.gid());
        if (!spelling.equals(call.gid()) && DtmIds.folded(spelling).equals(DtmIds.folded(call.gid()))) {
            Row row = route.row();
            if (row != null) {
                discard(row);
            }
            throw new Unroutable("gid " + call.gid() + " differs only in case or accents from " + spelling
                    + ". Retry with that spelling");
        }
    }

    /** Returns the default upstream of the current rules, or of the last known ones if the journal is unavailable. */
    Upstream defaultUpstream() throws Unroutable {
        try {
            rules.readAfter(rules.now().seen());
        } catch (JournalException e) {
            return named(rules.now().rules().fallback());
        }
        return named(rules.now().rules().fallback());
    }

    /** Returns the phase of the last known rules. */
    Phase phase() throws Unroutable {
        CurrentRules.Now now = rules.now();
        Phase phase = lastPhase;
        if (phase.revision() != now.seen()) {
            boolean isDrained = !named(now.rules().fallback()).equals(upstreams.getFirst());
            phase = new Phase(now.seen(), isDrained,
                    isDrained ? Completion.read(statements.database(), settings.service()).orElse(null) : null);
            lastPhase = phase;
        }
        return phase;
    }

    /** Moves an entry to the default upstream after its engine has refused the only attempt. Returns null if it must stay. */
    @Nullable
    Upstream failOver(Row row) throws Unroutable {
        Upstream from = named(row.upstream());
        Upstream to = named(rules.now().rules().fallback());
        // The entry is new, but the transaction may be older than the journal's retention period.
        boolean canMove = row.attempts() == 1 && !to.equals(from) && !from.equals(upstreams.getFirst())
                && (issued.isRecent(row.gid()) || lookup.find(from, row.gid(), phase()) == Presence.ABSENT);
        return canMove && journal.changeOver(row.id(), from.name(), to.name(), row.gid()) ? to : null;
    }

    /** Undoes a failover that had no effect. Returns false if another attempt has followed it. */
    boolean failBack(Row row) {
        return statements.update(
                "update holdfast_journal set upstream = ?, left_upstream = null where id = ? and attempts = 1 and taken is null",
                row.upstream(), row.id()) == 1;
    }

    /** Deletes the entry of a malformed request, which says nothing about the health of an engine. */
    void discard(Row row) {
        statements.update(
                "delete from holdfast_journal where id = ? and attempts = 1 and told is null and taken is null",
                row.id());
    }

    private @Nullable Upstream search(String gid, @Nullable Upstream target) throws Unroutable {
        Upstream old = upstreams.getFirst();
        // A client that reaches both can take its gid from the proxy and submit it to the old engine.
        boolean isUnused = issued.isRecent(gid) && (old.equals(target) || !lookup.ranDirectly(old, gid, phase()));
        return isUnused ? null : searchEngines(gid, target);
    }

    /**
     * Returns the engine that has a gid. The old one comes last, because it keeps a failed copy of a transaction that was taken over.
     *
     * @param target receives the request if no other engine has the gid, so it usually need not be queried
     */
    private @Nullable Upstream searchEngines(String gid, @Nullable Upstream target) throws Unroutable {
        for (Upstream upstream : upstreams.reversed()) {
            if (!upstream.equals(target) && has(upstream, gid)) {
                return target != null && upstream.equals(upstreams.getFirst()) && has(target, gid) ? target : upstream;
            }
        }
        return null;
    }

    private boolean has(Upstream upstream, String gid) throws Unroutable {
        Presence presence = lookup.find(upstream, gid, phase());
        if (presence == Presence.UNKNOWN) {
            throw new Unroutable("the gid may exist on " + upstream.name()
                    + ", which does not respond, and has direct callers or no current index;"
                    + " retry later, or start the proxy with --retired "
                    + upstream.name() + " if that engine is gone permanently");
        }
        return presence == Presence.PRESENT;
    }

    /** An entry that an earlier version recorded with the characters that dtm strips keeps its route. */
    private String journalGid(Call call) {
        String given = call.field("gid").asText();
        return !given.equals(call.gid()) && DtmIds.stripped(given).equals(call.gid())
                && journal.findByGid(given) != null
                        ? given
                        : call.gid();
    }

    private Route routeOf(Row row) throws Unroutable {
        if (row.isTaken()) {
            throw beingTransferred();
        }
        return new Route(named(row.upstream()), row);
    }

    private static Unroutable beingTransferred() {
        return new Unroutable("the transaction is being transferred to another engine; retry later");
    }

    private Upstream named(@Nullable String name) throws Unroutable {
        for (Upstream upstream : upstreams) {
            if (name == null || upstream.name().equals(name)) {
                return upstream;
            }
        }
        throw new Unroutable(
                "the transaction is pinned to upstream " + name + ", which this proxy's move.yaml does not define");
    }
}
