package io.holdfast.proxy;

import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import io.holdfast.api.Ids;
import io.holdfast.discovery.NameUse;
import io.holdfast.migration.journal.Leases;
import io.holdfast.migration.settings.EngineAccess;
import io.holdfast.migration.settings.Settings;
import io.holdfast.migration.topics.SharedTopics;
import io.holdfast.protocol.dtm.DtmProblem;
import io.holdfast.router.internal.journal.Database;
import io.holdfast.router.internal.journal.Journal;
import io.holdfast.router.internal.journal.Row;
import io.holdfast.router.internal.journal.RowState;
import io.holdfast.router.journal.JournalException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Forwards the requests of dtm's clients to the engine that owns their transaction. Thread-safe; each request blocks its thread. */
final class DtmProxy implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(DtmProxy.class);
    /** Covers a leader election, and ends before the most impatient client gives up after ten seconds. */
    private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(8);
    /** How long a new transaction waits for a leader before it fails over. */
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration PING_TIMEOUT = GidLookup.OUTAGE_TIMEOUT;

    private final List<Upstream> upstreams;
    private final IssuedGids gids;
    private final GidLookup lookup;
    private final TopicRouting topics;
    private final Placement placement;
    private final Outcomes outcomes;
    private final SubmitGuard submits;

    DtmProxy(Settings settings, List<EngineAccess> engines, Set<String> retired, Supplier<NameUse> nameUse,
            Database database, Journal journal) {
        upstreams = engines.stream()
                .map(engine -> new Upstream(engine, engines, retired.contains(engine.settings().name()))).toList();
        gids = new IssuedGids(settings.service(), settings.keep(), InstantSource.system());
        Leases leases = new Leases(database);
        submits = new SubmitGuard(leases, RETRY_TIMEOUT);
        lookup = new GidLookup(database, leases, settings, upstreams);
        topics = new TopicRouting(upstreams, lookup, new SharedTopics(database, settings.service()));
        placement = new Placement(settings, database, journal, upstreams, lookup, gids, topics, nameUse);
        outcomes = new Outcomes(journal);
    }

    void warmUp() throws InterruptedException {
        lookup.warmUp();
    }

    AggregatedHttpResponse serve(String path, AggregatedHttpRequest request) {
        Call call;
        try {
            call = Call.parse(path, request);
        } catch (DtmProblem e) {
            return Call.malformed(path, e);
        }
        try {
            return switch (call.operation()) {
                case NEW_GID -> call.protocol().gid(gids.next());
                case PING -> ping(call).response();
                case CHANGE_TOPIC -> changeTopic(TopicChange.of(call)).response();
                // The new engine's token must not open its native API to the proxy's clients.
                case OTHER ->
                    forward(call, path.startsWith(Call.REST) ? placement.defaultUpstream() : upstreams.getFirst())
                            .response();
                case PREPARE, PREPARE_WORKFLOW, SUBMIT, ABORT, REGISTER_BRANCH, QUERY, COMMAND -> transaction(call);
            };
        } catch (DtmProblem e) {
            return Call.malformed(path, e);
        } catch (Unroutable | JournalException e) {
            return call.protocol().error(HttpStatus.SERVICE_UNAVAILABLE, Reply.UNAVAILABLE,
                    String.valueOf(e.getMessage()));
        } catch (RuntimeException e) {
            LOG.warn("{} failed", call.operation(), e);
            return call.protocol().error(HttpStatus.INTERNAL_SERVER_ERROR, "internal", "the proxy failed; see its log");
        }
    }

    private AggregatedHttpResponse transaction(Call call) throws Unroutable {
        String gid = call.gid();
        if (gid.isEmpty()) {
            return forward(call, placement.defaultUpstream()).response();
        }
        if (gid.length() > Ids.MAX_CHARS || gid.indexOf('\0') >= 0) {
            // Neither the journal nor Holdfast can store this gid.
            return forward(call, upstreams.getFirst()).response();
        }
        long began = System.nanoTime();
        Placement.Route route = call.canBegin() ? placement.pin(call) : placement.find(call);
        if (route == null) {
            // Holdfast reports an unknown gid, whereas dtm would commit an empty transaction on submit.
            return forward(call, upstreams.stream().filter(one -> one.isHoldfast() && lookup.isResponsive(one))
                    .findFirst().orElse(upstreams.getFirst())).response();
        }
        Upstream heir = heirOf(route.upstream(), gid);
        if (heir != null) {
            return forward(call, heir).response();
        }
        Row row = route.row();
        if (row != null && call.canBegin()) {
            if (row.attempts() == 1) {
                return WorkflowResults.restore(call, route.upstream(), begin(call, route.upstream(), row, began));
            }
            if (row.state().isClosed() && isOnlyInJournal(call, route.upstream(), row)) {
                // After a commit, FAILURE would be wrong for a retry, and "current status" for new work under a reused gid.
                return row.state() == RowState.COMMITTED
                        ? call.protocol().error(HttpStatus.BAD_REQUEST, "already_finished",
                                "an earlier transaction with this gid committed, and the engine no longer has it. Nothing was run. Use a new gid for new work")
                        : call.protocol().error(HttpStatus.CONFLICT, "already_finished",
                                "current status 'failed', and the engine no longer has the transaction; it cannot run again. FAILURE");
            }
        }
        Upstream.Delivery delivery = SubmitGuard.applies(call, route.upstream())
                ? new Upstream.Delivery(submits.submit(call, route.upstream()), false)
                : route.upstream().forward(call, RETRY_TIMEOUT, RETRY_TIMEOUT);
        // A client that reuses the gid of a Saga, or of a message that it has not prepared, must see the conflict.
        boolean mayReuseGid = call.canBegin()
                && (call.type().equals("saga") || call.field("query_prepared").asText().isEmpty());
        Reply reply = mayReuseGid ? delivery.reply() : asFirstDelivery(call, delivery);
        placement.requireStoredSpelling(call, route, reply);
        if (!route.upstream().isHoldfast() && (reply.kind() != Reply.Kind.SUCCESS || call.operation() == Operation.QUERY
                || call.operation() == Operation.PREPARE_WORKFLOW)) {
            placement.requireUnchanged(call, route);
        }
        if (row != null) {
            outcomes.record(call, row, route.upstream(), reply, began);
        }
        return WorkflowResults.restore(call, route.upstream(), reply);
    }

    /** Returns the engine to which {@code finish} has copied the outcome of a gid, if its own engine no longer provides it. */
    private @Nullable Upstream heirOf(Upstream owner, String gid) throws Unroutable {
        if (owner.isHoldfast() || !placement.phase().isFinished() || GidLookup.query(owner, gid) == Presence.PRESENT) {
            return null;
        }
        Upstream heir = placement.defaultUpstream();
        return GidLookup.query(heir, gid) == Presence.PRESENT ? heir : null;
    }

    /** After {@code finish} the old engine may be gone. A committed workflow is excepted, because its client expects the stored result. */
    private boolean isOnlyInJournal(Call call, Upstream upstream, Row row) throws Unroutable {
        Presence presence = GidLookup.query(upstream, call.gid());
        return presence == Presence.ABSENT || presence == Presence.UNKNOWN && !upstream.isHoldfast()
                && (call.operation() != Operation.PREPARE_WORKFLOW || row.state() != RowState.COMMITTED)
                && placement.phase().isFinished();
    }

    /** Forwards the first attempt of a transaction, which is the only one that can fail over. */
    private Reply begin(Call call, Upstream chosen, Row row, long began) throws Unroutable {
        Reply reply = asFirstDelivery(call,
                chosen.forward(call, chosen.isCluster() ? ELECTION_TIMEOUT : Duration.ZERO, RETRY_TIMEOUT));
        placement.requireStoredSpelling(call, new Placement.Route(chosen, row), reply);
        Upstream other = reply.hadNoEffect() ? placement.failOver(row) : null;
        if (other != null) {
            Reply second = asFirstDelivery(call, other.forward(call, Duration.ZERO, RETRY_TIMEOUT));
            if (!second.hadNoEffect() || !placement.failBack(row)) {
                return conclude(call, row, other, second, began);
            }
        }
        if (reply.kind() == Reply.Kind.NOT_READY) {
            reply = asFirstDelivery(call, chosen.forward(call, RETRY_TIMEOUT, RETRY_TIMEOUT));
        }
        if (reply.kind() == Reply.Kind.INVALID) {
            placement.discard(row);
        }
        return conclude(call, row, chosen, reply, began);
    }

    private Reply conclude(Call call, Row row, Upstream upstream, Reply reply, long began) throws Unroutable {
        if (!upstream.isHoldfast() && reply.readsAsFailure()) {
            placement.requireUnchanged(call, new Placement.Route(upstream, row));
        }
        outcomes.record(call, row, upstream, reply, began);
        return reply;
    }

    /** dtm's protocol rejects a decision that has already been carried out. The client sent it only once, so for it this is a success. */
    private static Reply asFirstDelivery(Call call, Upstream.Delivery delivery) {
        Reply reply = delivery.reply();
        boolean isCarriedOut = call.operation() == Operation.ABORT
                ? reply.message().endsWith("current status 'failed', cannot abort. FAILURE")
                : call.operation() == Operation.SUBMIT && !call.type().equals("workflow")
                        && reply.message().equals("current status 'succeed', cannot sumbmit. FAILURE");
        return delivery.wasResent() && isCarriedOut ? Reply.of(call.protocol(), call.protocol().success()) : reply;
    }

    private Reply changeTopic(TopicChange change) throws Unroutable {
        Upstream primary = placement.defaultUpstream();
        Phase phase = placement.phase();
        topics.requireChangeable(phase);
        topics.copyBefore(change, phase);
        Reply reply = change.applyTo(primary, call -> forward(call, primary));
        // An error such as "this url exists" is replicated too, so that repeating a change repairs a difference.
        if (TopicRouting.isInEffect(reply)) {
            topics.replicate(change, primary, phase);
        }
        return reply;
    }

    private Reply ping(Call call) {
        for (Upstream upstream : upstreams) {
            if (lookup.isResponsive(upstream)) {
                Reply reply = upstream.send(call.protocol(), call.request(), PING_TIMEOUT);
                if (!reply.hadNoEffect() && reply.kind() != Reply.Kind.LOST) {
                    return reply;
                }
                lookup.suspend(upstream);
            }
        }
        return upstreams.getFirst().send(call.protocol(), call.request(), PING_TIMEOUT);
    }

    private static Reply forward(Call call, Upstream upstream) {
        return upstream.forward(call, RETRY_TIMEOUT, RETRY_TIMEOUT).reply();
    }

    @Override
    public void close() {
        lookup.close();
        outcomes.close();
        upstreams.forEach(Upstream::close);
    }
}
