package io.holdfast.router;

import io.holdfast.api.Mode;
import io.holdfast.router.engine.Engine;
import io.holdfast.router.engine.Finding;
import io.holdfast.router.engine.Status;
import io.holdfast.router.internal.AvailabilityCheck;
import io.holdfast.router.internal.CircuitBreaker;
import io.holdfast.router.internal.Reasons;
import io.holdfast.router.internal.Spans;
import io.holdfast.router.internal.etcd.RulesFollower;
import io.holdfast.router.internal.journal.CurrentRules;
import io.holdfast.router.internal.journal.Database;
import io.holdfast.router.internal.journal.Journal;
import io.holdfast.router.internal.journal.JournalId;
import io.holdfast.router.internal.journal.Note;
import io.holdfast.router.internal.journal.Notes;
import io.holdfast.router.internal.journal.Row;
import io.holdfast.router.internal.journal.RowState;
import io.holdfast.router.internal.journal.RulesTable;
import io.holdfast.router.journal.JournalException;
import io.holdfast.router.rules.Choice;
import io.holdfast.router.rules.Share;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Routes the requests of a service to the old or the new transaction engine during a migration. The first attempt pins a request to
 * one engine in the journal, so a retry receives the same outcome even if the rules have changed.
 *
 * <pre>{@code
 * Router<Order> router = Router.<Order>of("order-service").journal(journalPool)
 *         .upstream("dtm", Mode.SAGA, Engine.dtm("http://10.0.0.7:36789"), this::placeBySaga)
 *         .upstream("holdfast", Mode.TCC, Engine.holdfast("https://10.0.0.9:36789", token), this::placeByTcc)
 *         .open();
 *
 * Told outcome = router.place(order, Request.id(idempotencyKey).key(userId));
 * }</pre>
 *
 * <p>Thread-safe. Create one router per service and close it on shutdown. A router with a single upstream uses no journal.
 *
 * @param <T> the application's request type
 */
public final class Router<T> implements AutoCloseable {

    /** How often a repeated request looks for the outcome of the first attempt while it waits. */
    private static final int LOOKS = 20;
    /** Two begins at once disturb each other in dtm. After so long the first one is over. */
    private static final long BEGUN_MILLIS = 10_000;
    /** As long an unknown gid is one that never began. Later the engine may have forgotten it. */
    private static final long REMEMBERED_MILLIS = TimeUnit.HOURS.toMillis(24);
    private static final String NOT_BEGUN = "not_begun";
    /** After so long a request that no engine knows is given up. */
    private static final long ABANDONED_MILLIS = TimeUnit.MINUTES.toMillis(2);

    private final String service;
    private final Map<String, Upstream<T>> upstreams;
    private final Upstream<T> first;
    private final long patienceNanos;
    private final Troubles troubles = new Troubles();
    private final @Nullable Parts parts;

    /** What only a router with two upstreams needs. */
    private record Parts(Database database, Journal journal, Notes notes, Verdicts verdicts, CurrentRules rules,
            Shadows shadows,
            CircuitBreaker breaker, @Nullable RulesFollower etcd) {}

    private Router(Builder<T> builder) {
        service = builder.service;
        upstreams = Map.copyOf(builder.upstreams);
        first = builder.upstreams.values().iterator().next();
        patienceNanos = builder.patience.toNanos();
        DataSource pool = builder.journal;
        if (upstreams.size() == 1) {
            parts = null;
            return;
        }
        if (pool == null) {
            throw new IllegalStateException("a router with several upstreams needs journal(pool)");
        }
        Database database = new Database(pool);
        Journal journal = new Journal(database, service, builder.instance);
        RulesTable table = new RulesTable(database, service);
        // What can fail comes before what has a thread of its own.
        CurrentRules rules = new CurrentRules(table, upstreams.keySet());
        RulesFollower etcd = builder.rules == null
                ? null
                : RulesFollower.start(builder.rules, service, database,
                        new AvailabilityCheck(List.copyOf(builder.upstreams.keySet()),
                                name -> AvailabilityCheck.probe(name, upstream(name).engine())));
        Notes notes = new Notes(journal);
        parts = new Parts(database, journal, notes, new Verdicts(journal, notes, troubles), rules, new Shadows(notes),
                new CircuitBreaker(), etcd);
    }

    /**
     * Returns a builder for the router of a service.
     *
     * @param service 1 to 64 characters; must equal {@code service} in {@code move.yaml}
     */
    public static <T> Builder<T> of(String service) {
        return new Builder<>(service);
    }

    /** Configures a {@link Router}. Not thread-safe. */
    public static final class Builder<T> {
        private static final int MAX_SERVICE = 64;

        private final String service;
        private final Map<String, Upstream<T>> upstreams = new LinkedHashMap<>();
        private @Nullable DataSource journal;
        private @Nullable String rules;
        private Duration patience = Duration.ofSeconds(2);
        private String instance = ProcessHandle.current().pid() + "@"
                + Objects.requireNonNullElse(System.getenv("HOSTNAME"), "host");

        private Builder(String service) {
            if (service.isBlank() || service.length() > MAX_SERVICE) {
                throw new IllegalArgumentException("invalid service name \"" + service
                        + "\"; allowed: 1 to " + MAX_SERVICE + " characters");
            }
            this.service = service;
        }

        /**
         * Sets the journal's connection pool. It must be dedicated to the router, connect to the primary database, and use auto-commit
         * and READ COMMITTED.
         */
        public Builder<T> journal(DataSource pool) {
            journal = pool;
            return this;
        }

        /**
         * Also imports rule changes from the etcd key {@code /router/rules/SERVICE}. Requires the dependency
         * {@code io.holdfast:holdfast-etcd}.
         *
         * @param etcd an address such as {@code etcd://10.0.0.5:2379,10.0.0.6:2379}; use {@code etcds} for TLS. It may contain
         *     credentials ({@code USER:PASSWORD@}) and TLS files ({@code ?ca=FILE&cert=FILE&key=FILE})
         */
        public Builder<T> rules(String etcd) {
            rules = etcd;
            return this;
        }

        /** Sets the name of this instance in the journal. The default is the process ID and the host name. */
        public Builder<T> instance(String name) {
            instance = name;
            return this;
        }

        /** How long a repeated request waits for the outcome of the first attempt. */
        Builder<T> patience(Duration limit) {
            patience = limit;
            return this;
        }

        /**
         * Adds an upstream: an engine and the flow that uses it. Add the old engine first, because the first upstream receives all
         * traffic when there are no rules and after a rollback.
         *
         * @param name the name used in the rules and in {@code move.yaml}
         * @param mode the mode of the transactions that the flow begins
         * @throws IllegalArgumentException if the name is invalid or already in use
         */
        public Builder<T> upstream(String name, Mode mode, Engine engine, Flow<T> flow) {
            if (upstreams.put(name, new Upstream<>(name, mode, engine, flow)) != null) {
                throw new IllegalArgumentException("duplicate upstream " + name + "; allowed: unique names");
            }
            return this;
        }

        /**
         * Connects to the journal, loads the rules and returns the router.
         *
         * @throws JournalException if the journal is unavailable or its pool is misconfigured
         * @throws IllegalStateException if there is no upstream, or there are several and no journal
         */
        public Router<T> open() {
            if (upstreams.isEmpty()) {
                throw new IllegalStateException("a router needs at least one upstream(...)");
            }
            instance = instance.length() > MAX_SERVICE ? instance.substring(0, MAX_SERVICE) : instance;
            return new Router<>(this);
        }
    }

    /**
     * Calls {@link #place(Object, Request)} with the request that {@link io.holdfast.router.servlet.RouterFilter} bound to this
     * thread.
     *
     * @throws IllegalStateException if no request is bound
     */
    public Told place(T order) {
        return place(order, CurrentRequest.get());
    }

    /**
     * Runs the flow of the selected upstream on the calling thread. A retry returns the outcome of the earlier attempt, and waits
     * about two seconds if that is undecided. Unchecked exceptions from the flow propagate unchanged; the client should then retry
     * with the same ID.
     *
     * @throws JournalException if the journal is unavailable; this call has executed nothing, so respond with 503
     * @throws FlowException if the flow throws a checked exception
     * @throws NotBegun if the flow could not begin and the request cannot fail over
     */
    public Told place(T order, Request request) {
        if (parts == null) {
            return run(first, order, new Attempt(request.gid(first.name(), request.journalId(service)), first.name()));
        }
        long began = System.nanoTime();
        Row row = fix(parts, request);
        if (row.attempts() > 1 || row.state().isClosed()) {
            return again(parts, order, request, row, began);
        }
        Told told = first(parts, order, request, row, began);
        CurrentRules.Now now = parts.rules().now();
        Share shadow = now.rules().shadow();
        if (shadow != null && (told.isYes() || told.isNo()) && now.rules().isShadowed(service, request.key())) {
            parts.shadows().copy(upstream(shadow.upstream()), order, row.id(), told);
        }
        return told;
    }

    private Upstream<T> upstream(String name) {
        Upstream<T> upstream = upstreams.get(name);
        if (upstream == null) {
            throw new IllegalStateException("this request is pinned to upstream " + name
                    + ", which this router does not define; retry on an instance that does");
        }
        return upstream;
    }

    /** The upstream for what no rule takes. */
    private Upstream<T> fallback(CurrentRules.Now now) {
        String name = now.rules().fallback();
        return name == null ? first : upstream(name);
    }

    private Row fix(Parts parts, Request request) {
        String id = request.journalId(service);
        long began = System.nanoTime();
        while (true) {
            CurrentRules.Now now = parts.rules().now();
            Journal.Fixing fixing = fixing(parts, request, id, now);
            Row row = parts.journal().fix(fixing);
            if (row != null) {
                return row;
            }
            if (System.nanoTime() - began > Database.PATIENCE.toNanos()) {
                throw new JournalException("the rules change faster than they can be read");
            }
            parts.rules().readAfter(now.seen());
        }
    }

    private Journal.Fixing fixing(Parts parts, Request request, String id, CurrentRules.Now now) {
        Choice choice = now.rules().choose(service, request.key(), request.merchant(), request.domain());
        Upstream<T> fallback = fallback(now);
        String name = choice.upstream();
        Upstream<T> chosen = name == null ? first : upstream(name);
        boolean isPassedOver = !chosen.equals(fallback) && chosen.mode() == Mode.TCC && parts.breaker().isOpen();
        String to = (isPassedOver ? fallback : chosen).name();
        return new Journal.Fixing(id, request.gid(to, id), to, isPassedOver ? chosen.name() : null, now.followed(),
                now.seen());
    }

    private Told run(Upstream<T> upstream, T order, Attempt attempt) {
        try {
            return Objects.requireNonNull(
                    Spans.around(upstream.mode(), attempt.gid(), () -> upstream.flow().run(order, attempt)),
                    "the flow returned null; allowed: Told.committed, rejected, pending or unknown");
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new FlowException(e);
        }
    }

    private Told first(Parts parts, T order, Request request, Row row, long began) {
        Upstream<T> upstream = upstream(row.upstream());
        try {
            Told told = carryOut(parts, order, row, upstream, began);
            if (upstream.mode() == Mode.TCC) {
                parts.breaker().worked();
            }
            return told;
        } catch (NotBegun e) {
            Upstream<T> fallback = fallback(parts.rules().now());
            if (upstream.equals(fallback) || upstream.mode() == Mode.SAGA) {
                throw notBegun(parts, row, e, began);
            }
            parts.breaker().failed();
            String gid = request.gid(fallback.name(), row.id());
            if (!parts.journal().changeOver(row.id(), upstream.name(), fallback.name(), gid)) {
                withdraw(parts, row);
                return Told.pending();
            }
            Row moved = new Row(row.id(), gid, fallback.name(), 1, RowState.WRITING, null, null, false,
                    row.ageMillis());
            try {
                return carryOut(parts, order, moved, fallback, began);
            } catch (NotBegun also) {
                throw notBegun(parts, moved, also, began);
            }
        }
    }

    private static NotBegun notBegun(Parts parts, Row row, NotBegun why, long began) {
        parts.verdicts().note(row, new Told(Told.Answer.UNKNOWN, NOT_BEGUN), "", began);
        return why;
    }

    private static void withdraw(Parts parts, Row row) {
        try {
            parts.journal().withdraw(row.id());
        } catch (JournalException e) {
            // One attempt too many is counted. That only keeps the request where it is.
        }
    }

    private Told carryOut(Parts parts, T order, Row row, Upstream<T> upstream, long began) {
        Attempt attempt = new Attempt(row.gid(), upstream.name());
        Told told;
        try {
            told = run(upstream, order, attempt);
        } catch (NotBegun e) {
            throw e;
        } catch (RuntimeException e) {
            Throwable cause = e instanceof FlowException && e.getCause() != null ? e.getCause() : e;
            parts.verdicts().note(row, new Told(Told.Answer.UNKNOWN, cause.getClass().getSimpleName()), attempt.facts(),
                    began);
            throw e;
        }
        return parts.verdicts().tell(row, upstream, told, attempt.facts(), began);
    }

    /** A request that came before. */
    private Told again(Parts parts, T order, Request request, Row row, long began) {
        Row now = row;
        while (true) {
            Told known = Verdicts.known(now);
            if (known != null) {
                return known;
            }
            Upstream<T> upstream = upstream(now.upstream());
            Finding finding = now.isTaken() ? null : troubles.find(upstream, now.gid());
            if (finding != null) {
                Told decided = parts.verdicts().decided(now, finding, began);
                if (decided != null) {
                    return decided;
                }
                if (mayRunAgain(upstream, request, now, finding)) {
                    try {
                        return carryOut(parts, order, now, upstream, began);
                    } catch (NotBegun e) {
                        // A Saga acts as soon as it begins. One that begins late after all must still count as an attempt.
                        if (upstream.mode() == Mode.TCC) {
                            withdraw(parts, now);
                        }
                        return Told.pending();
                    }
                }
            }
            if (System.nanoTime() - began > patienceNanos) {
                return Told.pending();
            }
            LockSupport.parkNanos(patienceNanos / LOOKS);
            Row found = parts.journal().find(now.id());
            if (found == null) {
                return Told.pending();
            }
            now = found;
        }
    }

    private static boolean mayRunAgain(Upstream<?> upstream, Request request, Row row, Finding finding) {
        if (!request.isGidFor(upstream.name(), row.gid())) {
            // It was taken over from the other engine, which had begun it: there is nothing that this flow could go on with.
            return false;
        }
        boolean takesUpAgain = upstream.engine().takesUpAgain();
        return switch (finding.status()) {
            case UNKNOWN -> upstream.engine().provesAbsence() && row.ageMillis() < REMEMBERED_MILLIS
                    && (takesUpAgain || row.ageMillis() > BEGUN_MILLIS);
            // Its caller may have died.
            case UNDECIDED -> takesUpAgain && upstream.mode() == Mode.TCC;
            default -> false;
        };
    }

    /**
     * Returns the outcome of a request without running a flow. The ID and merchant must match those passed to {@code place}: a request
     * that is not in the journal is recorded as rejected, so that a delayed attempt cannot execute it.
     *
     * @throws JournalException if the journal is unavailable
     */
    public Told ask(Request request) {
        if (parts == null) {
            Finding finding = troubles.find(first, request.gid(first.name(), request.journalId(service)));
            return finding == null || !finding.status().isCommit() && !finding.status().isRollback()
                    ? Told.pending()
                    : finding.status().isCommit() ? Told.committed() : Told.rejected(Reasons.word(finding.reason()));
        }
        long began = System.nanoTime();
        String id = request.journalId(service);
        Row row = parts.journal().find(id);
        if (row == null) {
            Told never = Told.rejected("never_came");
            if (parts.journal().close(fixing(parts, request, id, parts.rules().now()), never.reason())) {
                return never;
            }
            row = parts.journal().find(id);
        }
        if (row == null) {
            return Told.pending();
        }
        Told known = Verdicts.known(row);
        if (known != null) {
            return known;
        }
        Upstream<T> upstream = upstream(row.upstream());
        Finding finding = row.isTaken() ? null : troubles.find(upstream, row.gid());
        Told decided = finding == null ? null : parts.verdicts().decided(row, finding, began);
        if (decided != null) {
            return decided;
        }
        // An attempt that found no engine is over. Any other may still be under way.
        return finding != null && finding.status() == Status.UNKNOWN
                && (row.ageMillis() > ABANDONED_MILLIS || NOT_BEGUN.equals(row.reason()))
                && troubles.forbid(upstream, row.gid())
                        ? parts.verdicts().tellNo(row, Told.rejected("never_began"), "", false, began)
                        : Told.pending();
    }

    /**
     * The upstream and gid to which a request is pinned.
     *
     * @param id the key of the journal entry
     * @param told the outcome to return to the client; null if the request must be forwarded
     */
    public record Fixed(String id, String upstream, String gid, @Nullable Told told) {}

    /**
     * Pins a request without running a flow, for gateways that forward requests themselves.
     *
     * <pre>{@code
     * Router.Fixed pinned = router.fix(request);
     * Told outcome = pinned.told();
     * if (outcome == null) {
     *     Reply reply = forward(pinned.upstream(), pinned.gid());
     *     outcome = router.told(pinned, reply.outcome(), "", reply.millis());
     * }
     * }</pre>
     *
     * @throws JournalException if the journal is unavailable
     */
    public Fixed fix(Request request) {
        String id = request.journalId(service);
        if (parts == null) {
            return new Fixed(id, first.name(), request.gid(first.name(), id), null);
        }
        long began = System.nanoTime();
        Row row = fix(parts, request);
        Told told = Verdicts.known(row);
        return new Fixed(id, row.upstream(), row.gid(),
                told == null && row.attempts() > 1 ? fixedAgain(parts, request, row, began) : told);
    }

    /** What the client of a repeated request hears; null if it is to be forwarded again. */
    private @Nullable Told fixedAgain(Parts parts, Request request, Row row, long began) {
        Upstream<T> upstream = upstream(row.upstream());
        Finding finding = row.isTaken() ? null : troubles.find(upstream, row.gid());
        if (finding == null) {
            return Told.pending();
        }
        Told decided = parts.verdicts().decided(row, finding, began);
        return decided == null && !mayRunAgain(upstream, request, row, finding) ? Told.pending() : decided;
    }

    /** Returns where the request with this gid is pinned, or null if it is not in the journal. */
    public @Nullable Fixed find(String gid) {
        if (parts == null) {
            return new Fixed(JournalId.ofGid(gid), first.name(), gid, null);
        }
        Row row = parts.journal().findByGid(gid);
        return row == null
                ? null
                : new Fixed(row.id(), row.upstream(), gid, row.isTaken() ? Told.pending() : Verdicts.known(row));
    }

    /**
     * Fails a request over to the default upstream. Call this only if its engine has certainly not received it, for example because
     * the connection was refused.
     *
     * @return the new assignment; null if the request is already on the default upstream or has been attempted more than once
     */
    public @Nullable Fixed changeOver(Fixed fixed, Request request) {
        if (parts == null) {
            return null;
        }
        String to = fallback(parts.rules().now()).name();
        String gid = request.gid(to, fixed.id());
        return to.equals(fixed.upstream()) || !parts.journal().changeOver(fixed.id(), fixed.upstream(), to, gid)
                ? null
                : new Fixed(fixed.id(), to, gid, null);
    }

    /**
     * Records the outcome and latency of a forwarded request.
     *
     * @param facts up to 200 characters in the format of {@link Attempt#facts}; empty for none
     * @return the outcome to return to the client; a rejection that is not final yet becomes {@link Told#pending}
     */
    public Told told(Fixed fixed, Told told, String facts, long tookMillis) {
        if (facts.length() > Note.MAX_FACTS) {
            throw new IllegalArgumentException("the facts of " + fixed.gid() + " have " + facts.length()
                    + " characters; allowed: " + Note.MAX_FACTS);
        }
        if (parts == null) {
            return told;
        }
        Row row = new Row(fixed.id(), fixed.gid(), fixed.upstream(), 1, RowState.WRITING, null, null, false, 0);
        return parts.verdicts().tell(row, upstream(fixed.upstream()), told, facts,
                System.nanoTime() - TimeUnit.MILLISECONDS.toNanos(tookMillis));
    }

    /**
     * Returns how many outcome records and shadow requests were dropped under overload or journal failure. Business transactions are
     * not affected.
     */
    public long dropped() {
        return parts == null ? 0 : parts.notes().lost() + parts.shadows().dropped();
    }

    /** Flushes queued outcome records and stops the background threads. Does not close the connection pool. */
    @Override
    public void close() {
        if (parts == null) {
            return;
        }
        RulesFollower etcd = parts.etcd();
        if (etcd != null) {
            etcd.close();
        }
        parts.shadows().close();
        parts.notes().close();
        parts.database().close();
    }
}
