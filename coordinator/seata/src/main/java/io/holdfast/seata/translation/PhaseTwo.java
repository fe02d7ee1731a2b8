package io.holdfast.seata.translation;

import io.holdfast.api.TransactionKind;
import io.holdfast.core.Resource;
import io.holdfast.core.ResourceType;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Participants.Call;
import io.holdfast.engine.Participants.Result;
import io.holdfast.engine.Participants.Trouble;
import io.holdfast.seata.codec.BranchType;
import io.holdfast.seata.codec.ResourceIds;
import io.holdfast.seata.session.BranchCall;
import io.holdfast.seata.session.Delivery;
import java.time.InstantSource;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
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

    private final Function<BranchCall, CompletableFuture<Delivery>> transport;
    private final InstantSource clock;

    public PhaseTwo(Function<BranchCall, CompletableFuture<Delivery>> transport, InstantSource clock) {
        this.transport = transport;
        this.clock = clock;
    }

    /** @param transaction one whose branches are resources */
    public CompletableFuture<Result> call(Transaction transaction, Call call) {
        Incident incident = Incident.of(transaction).orElse(null);
        if (incident != null) {
            return CompletableFuture.completedFuture(new Result.Unknown(Trouble.UNEXPECTED_ANSWER, incident.advice()));
        }
        Resource resource = Objects
                .requireNonNull(Objects.requireNonNull(transaction.branch(call.branchId())).resource());
        if (call.operation().isForward() && resource.type() == ResourceType.XA
                && XaVote.ROLLED_BACK.isIn(call.body())) {
            // A call needs a pooled connection, and the prepared branches that wait behind this one can hold them all.
            return CompletableFuture.completedFuture(new Result.Success(true));
        }
        // A state machine has compensated the writes itself, so their undo log is only deleted.
        boolean isCommit = call.operation().isForward() || transaction.kind() == TransactionKind.SAGA;
        BranchType type = switch (resource.type()) {
            case AT -> BranchType.AT;
            case TCC -> BranchType.TCC;
            case XA -> BranchType.XA;
            case SAGA -> BranchType.SAGA_ANNOTATION;
        };
        BranchCall sent = new BranchCall(isCommit, call.gid(), Long.parseLong(call.branchId()), type, resource.id(),
                call.body().bytes(), resource.client(),
                type == BranchType.AT ? BranchCall.Audience.DATABASE : BranchCall.Audience.APPLICATION,
                call.timeoutMillis());
        return transport.apply(sent).thenApply(delivery -> {
            Result result = resultOf(transaction, resource, call, sent, delivery);
            if (result instanceof Result.Failure) {
                // After a restore, only this line may still name the transaction.
                LOG.atError().addKeyValue("gid", call.gid()).addKeyValue("branch", call.branchId())
                        .log("a Seata branch is blocked");
            }
            return result;
        });
    }

    private Result resultOf(Transaction transaction, Resource resource, Call call, BranchCall sent, Delivery delivery) {
        boolean isCommit = sent.isCommit();
        return switch (delivery.status()) {
            case COMMITTED -> isCommit ? new Result.Success(false) : failed(sent, delivery);
            case ROLLBACKED -> isCommit ? failed(sent, delivery) : new Result.Success(false);
            case ROLLBACK_FAILED_UNRETRYABLE, COMMIT_FAILED_UNRETRYABLE -> unretryable(sent, delivery);
            case COMMIT_FAILED_XAER_NOTA, ROLLBACK_FAILED_XAER_NOTA -> sent.type() == BranchType.XA
                    ? unknownToDatabase(transaction, resource, call, delivery)
                    : failed(sent, delivery);
            default -> failed(sent, delivery);
        };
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
        if (XaVote.READ_ONLY.isIn(call.body()) || XaVote.ROLLED_BACK.isIn(call.body())) {
            return new Result.Success(true);
        }
        // Other sessions, even those of the same pool, cannot complete a prepared branch while its own session lives.
        boolean mayBeHidden = ResourceIds.isMysql(resource.id());
        // A timeout can overtake a prepare that is still in progress.
        boolean hasEndedPhaseOne = delivery.isFromOrigin() && (call.operation().isForward() || resource.hasFailed());
        long waitMillis = !hasEndedPhaseOne
                ? XA_HIDDEN_MILLIS
                : mayBeHidden && !resource.hasFailed() ? XA_POOLED_MILLIS : 0;
        if (waitMillis > 0 && clock.millis() - transaction.decidedWallMillis() < waitMillis) {
            return new Result.Ongoing("the database does not show the XA branch to this client");
        }
        // An earlier call may have committed the branch.
        if (!call.operation().isForward() || call.mayBeRepetition() && !resource.hasFailed()) {
            return new Result.Success(true);
        }
        return new Result.Failure("the database has no such prepared transaction, so its writes may be lost"
                + (mayBeHidden ? ". Another database session may also still hold it; check XA RECOVER" : ""));
    }

    static Result failed(BranchCall call, Delivery delivery) {
        return switch (delivery.end()) {
            case NO_RECEIVER -> new Result.Unknown(Trouble.NOT_CONNECTED,
                    "no Seata client with the resource " + call.resourceId() + " is connected for the application "
                            + call.origin().application());
            case TIMEOUT -> new Result.Unknown(Trouble.TIMED_OUT, "the Seata client did not respond in time");
            case CONNECTION_LOST -> new Result.Unknown(Trouble.CONNECTION_LOST, "the Seata client has disconnected");
            case RESPONSE -> new Result.Unknown(Trouble.UNEXPECTED_ANSWER,
                    delivery.error().isEmpty() ? "the Seata client returned " + delivery.status() : delivery.error());
        };
    }
}
