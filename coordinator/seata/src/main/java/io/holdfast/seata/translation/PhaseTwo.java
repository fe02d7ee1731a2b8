package io.holdfast.seata.translation;

import io.holdfast.api.TransactionKind;
import io.holdfast.core.Resource;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Participants.Call;
import io.holdfast.engine.Participants.Result;
import io.holdfast.engine.Participants.Trouble;
import io.holdfast.seata.codec.BranchStatus;
import io.holdfast.seata.codec.BranchType;
import io.holdfast.seata.codec.ResourceIds;
import io.holdfast.seata.session.BranchCall;
import io.holdfast.seata.session.Client;
import io.holdfast.seata.session.Delivery;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Translates the calls of the dispatcher to {@link BranchCall}s, and their responses to results. Thread-safe. */
public final class PhaseTwo {

    private static final Logger LOG = LoggerFactory.getLogger(PhaseTwo.class);

    /** By default a client prepares an XA branch within 60 seconds, and keeps its session for another 10. */
    private static final long XA_HIDDEN_MILLIS = 75_000;
    /** Ends while the commit request still waits, so that its caller learns of a lost branch. */
    private static final long XA_POOLED_MILLIS = 5_000;
    /** InnoDB syncs its log in the background about once a second. */
    private static final Executor AFTER_SYNC = CompletableFuture.delayedExecutor(3, TimeUnit.SECONDS);
    /** Application data, which XA clients ignore. It keeps the agent from repeating its earlier response. */
    private static final byte[] DURABILITY_CHECK = "holdfast:durability-check".getBytes(StandardCharsets.UTF_8);

    private final Function<BranchCall, CompletableFuture<Delivery>> transport;
    private final TranslationOptions options;
    private final InstantSource clock;
    private final Incident.Recorder incidents;
    private final CompletionReview review;

    public PhaseTwo(Function<BranchCall, CompletableFuture<Delivery>> transport, TranslationOptions options,
            Reachability reachability, InstantSource clock,
            Incident.Recorder incidents) {
        this.incidents = incidents;
        this.review = new CompletionReview(options, clock, reachability);
        this.options = options;
        this.transport = transport;
        this.clock = clock;
    }

    /** @param transaction one whose branches are resources */
    public CompletableFuture<Result> call(Transaction transaction, Call call) {
        if (Incident.isBranch(call.branchId())) {
            return CompletableFuture.completedFuture(Incident.resultOf(call.branchId()));
        }
        Resource resource = Objects
                .requireNonNull(Objects.requireNonNull(transaction.branch(call.branchId())).resource());
        // A state machine has compensated the writes itself, so their undo log is only deleted.
        boolean isCommit = call.operation().isForward() || transaction.kind() == TransactionKind.SAGA;
        BranchType type = switch (resource.type()) {
            case AT -> BranchType.AT;
            case TCC -> BranchType.TCC;
            case XA -> BranchType.XA;
            case SAGA -> BranchType.SAGA_ANNOTATION;
        };
        // A rollback in the wrong database would find no undo log, and succeed.
        boolean isOfHost = resource.canBlock() && !options.accepts(Risk.LOOPBACK_DATABASES)
                && ResourceIds.isLocal(resource.id());
        BranchCall sent = new BranchCall(isCommit, call.gid(), Long.parseLong(call.branchId()), type, resource.id(),
                call.body().bytes(), resource.client(),
                isOfHost ? BranchCall.Audience.HOST : BranchCall.Audience.APPLICATION, call.timeoutMillis());
        return transport.apply(sent).thenCompose(delivery -> {
            Result result = resultOf(transaction, resource, call, sent, delivery);
            if (result instanceof Result.Failure) {
                // After a restore, only this line may still name the transaction.
                LOG.atError().addKeyValue("gid", call.gid()).addKeyValue("branch", call.branchId())
                        .log("a Seata branch is blocked");
            }
            if (!(result instanceof Result.Success)) {
                return CompletableFuture.completedFuture(result);
            }
            return review.doubt(transaction, resource, call, delivery).thenCompose(incident -> {
                CompletableFuture<?> reviewed = incident.isEmpty()
                        ? confirmDurability(sent, delivery, call)
                        : incident.get() == Incident.LOST_CONTEXT
                                ? recordInterruption(sent, call)
                                : record(incident.get(), sent, call);
                // No report tells whether its action has succeeded.
                return type == BranchType.SAGA_ANNOTATION && !options.accepts(Risk.UNFENCED_COMPENSATIONS)
                        ? reviewed.thenCompose(done -> record(Incident.COMPENSATED_ACTION, sent, call))
                                .thenApply(gid -> result)
                        : reviewed.thenApply(done -> result);
            });
        });
    }

    /** MariaDB acknowledges an XA rollback before it syncs it, so a crash can undo it. Only the later absence of the branch is proof. */
    private CompletableFuture<?> confirmDurability(BranchCall sent, Delivery first, Call call) {
        if (sent.type() != BranchType.XA || first.status() != BranchStatus.ROLLBACKED
                || !ResourceIds.isMysql(sent.resourceId())
                || options.accepts(Risk.UNSYNCED_XA_ROLLBACKS)) {
            return CompletableFuture.completedFuture(first);
        }
        return CompletableFuture.completedFuture(sent.withData(DURABILITY_CHECK))
                .thenComposeAsync(transport, AFTER_SYNC)
                .thenCompose(second -> second.status() == BranchStatus.ROLLBACK_FAILED_XAER_NOTA
                        ? CompletableFuture.completedFuture(second)
                        : record(Incident.UNSYNCED_XA_ROLLBACK, sent, call).thenApply(recorded -> second));
    }

    /** Most actions never report a context. An incident for each of their rollbacks during an outage would hide the real ones. */
    private CompletableFuture<?> recordInterruption(BranchCall sent, Call call) {
        String reporting = new StandingIncident(Incident.REPORTING_ACTION, sent.origin(), sent.resourceId()).gid();
        return incidents.contains(reporting).thenCompose(
                hasReported -> record(hasReported ? Incident.LOST_CONTEXT : Incident.INTERRUPTED_ACTION, sent, call));
    }

    private CompletableFuture<String> record(Incident incident, BranchCall sent, Call call) {
        return incidents.recordInScope(incident, call.gid(), incident.partOf(call.branchId()), sent.origin(),
                sent.resourceId(), call.body());
    }

    private Result resultOf(Transaction transaction, Resource resource, Call call, BranchCall sent, Delivery delivery) {
        boolean isCommit = sent.isCommit();
        return switch (delivery.status()) {
            case COMMITTED -> isCommit ? new Result.Success(false) : failed(sent, delivery);
            case ROLLBACKED -> isCommit ? failed(sent, delivery) : new Result.Success(false);
            case ROLLBACK_FAILED_UNRETRYABLE, COMMIT_FAILED_UNRETRYABLE -> unretryable(sent, delivery);
            case ROLLBACK_FAILED_RETRYABLE -> mayBeForeignWrite(sent, delivery)
                    ? new Result.Failure(
                            "a client before 1.6 has failed, possibly because a write outside the transaction"
                                    + " has changed its rows; see its log")
                    : failed(sent, delivery);
            case COMMIT_FAILED_XAER_NOTA, ROLLBACK_FAILED_XAER_NOTA -> sent.type() == BranchType.XA
                    ? unknownToDatabase(transaction, resource, call, delivery)
                    : failed(sent, delivery);
            default -> failed(sent, delivery);
        };
    }

    private boolean mayBeForeignWrite(BranchCall call, Delivery delivery) {
        return call.type() == BranchType.AT && !call.isCommit() && delivery.clientVersion() < Client.VERSION_1_6
                && !options.accepts(Risk.LEGACY_ROLLBACK_RETRIES);
    }

    /** A blind retry of an AT rollback could find the old values by coincidence, and skip the rollback. */
    private static Result unretryable(BranchCall call, Delivery delivery) {
        if (call.type() == BranchType.AT && !call.isCommit()) {
            return new Result.Failure("a write outside the transaction has changed its rows");
        }
        return call.type() == BranchType.XA
                ? new Result.Unknown(Trouble.NOT_CONNECTED, "the client has no XA data source " + call.resourceId())
                : failed(call, delivery);
    }

    private Result unknownToDatabase(Transaction transaction, Resource resource, Call call, Delivery delivery) {
        if (ReadOnlyVote.isIn(call.body())) {
            return new Result.Success(true);
        }
        // Even the registering client can use another session of its pool, and that of a frozen process can last for hours.
        boolean mayBeHidden = ResourceIds.hidesPreparedBranches(resource.id());
        // A timeout can overtake a prepare that is still in progress.
        boolean hasEndedPhaseOne = delivery.isFromOrigin() && (call.operation().isForward() || resource.hasFailed());
        long waitMillis = !hasEndedPhaseOne
                ? XA_HIDDEN_MILLIS
                : mayBeHidden && !resource.hasFailed() ? XA_POOLED_MILLIS : 0;
        if (waitMillis > 0 && clock.millis() - transaction.decidedWallMillis() < waitMillis) {
            return new Result.Ongoing("the database does not show the XA branch to this client");
        }
        boolean assumesCompletion = options.accepts(Risk.MISSING_XA_BRANCHES);
        if (!call.operation().isForward()) {
            // On any database, a prepare can wait for a lock without limit.
            return assumesCompletion || resource.hasFailed()
                    ? new Result.Success(true)
                    : new Result.Unknown(Trouble.UNEXPECTED_ANSWER,
                            "another database session may still hold the XA branch. Settle once its instance has restarted and it is"
                                    + " not prepared. Without the agent, also verify the recent writes of its connection pool");
        }
        String hint = mayBeHidden ? ". Another database session may also still hold it; check XA RECOVER" : "";
        if (!call.mayBeRepetition() || resource.hasFailed()) {
            return new Result.Failure(
                    "the database has no such prepared transaction, so its writes may be lost" + hint);
        }
        // Clients never report a successful prepare.
        return assumesCompletion
                ? new Result.Success(true)
                : new Result.Failure("the database has no such prepared transaction. Either an earlier attempt has"
                        + " committed it, or it was never prepared" + hint);
    }

    static Result failed(BranchCall call, Delivery delivery) {
        return switch (delivery.end()) {
            case NO_RECEIVER -> new Result.Unknown(Trouble.NOT_CONNECTED,
                    "no Seata client with the resource " + call.resourceId() + " is connected for the application "
                            + call.origin().application()
                            + (call.audience() == BranchCall.Audience.HOST ? " at " + call.origin().host() : ""));
            case TIMEOUT -> new Result.Unknown(Trouble.TIMED_OUT, "the Seata client did not respond in time");
            case CONNECTION_LOST -> new Result.Unknown(Trouble.CONNECTION_LOST, "the Seata client has disconnected");
            case RESPONSE -> new Result.Unknown(Trouble.UNEXPECTED_ANSWER,
                    delivery.error().isEmpty() ? "the Seata client returned " + delivery.status() : delivery.error());
        };
    }
}
