package io.holdfast.seata.translation;

import io.holdfast.engine.Coordinator;
import io.holdfast.seata.codec.BranchType;
import io.holdfast.seata.codec.MessageType;
import io.holdfast.seata.codec.Request;
import io.holdfast.seata.session.Hazard;
import io.holdfast.seata.session.Invocation;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.InstantSource;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Executes the requests of all nodes on the leader. Thread-safe. */
public final class Translator {

    /** Why requests and calls fail after a restore. */
    public static final String SUSPENDED = "Seata's protocol is suspended after a restore, until an operator settles its incident. See holdfast tx list";

    private static final Logger LOG = LoggerFactory.getLogger(Translator.class);

    private final Supplier<CompletableFuture<Boolean>> isSuspended;
    private final Function<String, Coordinator> coordinators;
    private final Incident.Recorder incidents;
    private final TranslationOptions options;
    private final GlobalRequests global;
    private final BranchRequests branches;
    private final BranchReports reports;
    private final MachineRequests machines;
    private final AbandonedRequests abandoned;
    private final AtTableRegistry atTables;
    private final SettledRollbacks settledRollbacks;

    /**
     * @param coordinators     the coordinator for an application, with its flow rules
     * @param engine           without flow rules and access checks
     * @param otherCoordinator the address of a coordinator that may lock the same rows; empty for none
     * @param isSuspended      whether a restore still awaits its review
     * @param leaderSinceNanos the {@link System#nanoTime} of the latest change of leader, or of the start of this node
     */
    public Translator(Function<String, Coordinator> coordinators, Coordinator engine, Incident.Recorder incidents,
            TranslationOptions options,
            Supplier<String> otherCoordinator, Supplier<CompletableFuture<Boolean>> isSuspended,
            Reachability reachability, LongSupplier leaderSinceNanos, InstantSource clock,
            MeterRegistry registry) {
        this.coordinators = coordinators;
        this.incidents = incidents;
        this.options = options;
        this.isSuspended = isSuspended;
        this.global = new GlobalRequests(options, incidents, new CommitReview(options, incidents, reachability),
                clock);
        this.machines = new MachineRequests(options, incidents,
                new MachineReview(options, clock, reachability));
        this.abandoned = new AbandonedRequests(options, incidents);
        this.atTables = new AtTableRegistry(engine, options, incidents,
                new AtTableLeases(System::nanoTime, leaderSinceNanos, clock));
        this.settledRollbacks = new SettledRollbacks(engine, incidents);
        this.reports = new BranchReports(options, incidents, clock);
        this.branches = new BranchRequests(options, incidents, otherCoordinator, registry);
    }

    /** Returns the body of the response. It fails if the outcome is unknown, and the same invocation should be tried again. */
    public CompletableFuture<byte[]> execute(Invocation invocation) {
        return CompletableFuture.completedFuture(invocation).thenCompose(this::admit).exceptionally(failure -> {
            Throwable cause = Objects.requireNonNullElse(failure.getCause(), failure);
            if (Failures.isRefusal(failure)) {
                if (invocation.request() instanceof Request.AtTables) {
                    // Its response may have no room for the reason.
                    LOG.atError().addKeyValue("why", cause.getMessage())
                            .log("cannot store or read the AT tables of a database");
                }
                return Failures.of(invocation, String.valueOf(cause.getMessage()));
            }
            throw new CompletionException(cause);
        });
    }

    /** See {@link AbandonedRequests}. Fails if it should be tried again. */
    public CompletableFuture<byte[]> abandon(Invocation invocation) {
        return acknowledge(CompletableFuture.completedFuture(invocation)
                .thenCompose(each -> abandoned.review(coordinators.apply(each.client().application()), each)));
    }

    /** A refusal would only be repeated. */
    private static CompletableFuture<byte[]> acknowledge(CompletableFuture<?> review) {
        return review.handle((reviewed, failure) -> {
            if (failure != null && !Failures.isRefusal(failure)) {
                throw new CompletionException(failure);
            }
            return new byte[0];
        });
    }

    /** Fails if it should be tried again. */
    public CompletableFuture<byte[]> review(Hazard hazard) {
        return switch (hazard.kind()) {
            case DUPLICATE_DATA_SOURCE -> guard(hazard, Risk.DUPLICATE_DATA_SOURCES, Incident.DUPLICATE_DATA_SOURCE);
            case SHARED_ACTION_NAME -> guard(hazard, Risk.SHARED_ACTION_NAMES, Incident.SHARED_ACTION_NAME);
            case CLOSED_AFTER_CANCEL -> guard(hazard, Risk.DELAYED_CONTEXTS, Incident.CLOSED_AFTER_CANCEL);
            case LOCKING_READ -> guard(hazard, Risk.LOCKING_READS, Incident.LOCKING_READ);
            case LOOP_STATE -> guard(hazard, Risk.LOOP_STATES, Incident.LOOP_STATE);
            case STATE_MACHINE_ENGINE -> guard(hazard, Risk.STATE_MACHINES, Incident.STATE_MACHINE_ENGINE);
        };
    }

    /** See {@link SettledRollbacks}. Fails if it should be tried again. */
    public CompletableFuture<byte[]> reviewRollback(String xid, long branchId) {
        return acknowledge(CompletableFuture.completedFuture(xid)
                .thenCompose(gid -> settledRollbacks.review(gid, Long.toString(branchId))));
    }

    private CompletableFuture<byte[]> guard(Hazard hazard, Risk risk, Incident incident) {
        return options.accepts(risk)
                ? CompletableFuture.completedFuture(new byte[0])
                : new StandingIncident(incident, hazard.client(), hazard.resourceId()).record(incidents)
                        .thenApply(recorded -> new byte[0]);
    }

    private CompletableFuture<byte[]> admit(Invocation invocation) {
        return isSuspended.get().thenCompose(suspended -> suspended
                ? CompletableFuture.completedFuture(Failures.of(invocation, SUSPENDED))
                : translate(invocation));
    }

    private CompletableFuture<byte[]> translate(Invocation invocation) {
        Coordinator coordinator = coordinators.apply(invocation.client().application());
        return switch (invocation.request()) {
            case Request.Begin begin -> global.begin(coordinator, invocation, begin);
            case Request.OfXid request -> switch (request.type()) {
                case COMMIT -> global.commit(coordinator, invocation, request.xid());
                case ROLLBACK -> global.rollback(coordinator, invocation, request.xid());
                default -> GlobalRequests.status(coordinator, request.type(), request.xid());
            };
            case Request.Report report -> machines.report(coordinator, invocation, report);
            case Request.OfResource request -> request.type() == MessageType.LOCK_QUERY
                    ? branches.queryLocks(coordinator, invocation, request)
                    : request.branchType() == BranchType.SAGA
                            ? machines.registerState(coordinator, invocation, request.xid())
                            : branches.register(coordinator, invocation, request);
            case Request.AtTables request -> atTables.execute(request, invocation.origin());
            case Request.BranchReport report when report.isVeto() -> branches.veto(coordinator, invocation, report);
            case Request.BranchReport report -> reports.report(coordinator, invocation, report);
        };
    }

    public TranslationOptions options() {
        return options;
    }
}
