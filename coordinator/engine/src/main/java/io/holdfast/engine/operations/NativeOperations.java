package io.holdfast.engine.operations;

import io.holdfast.api.Decision;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.Mode;
import io.holdfast.api.State;
import io.holdfast.api.TransactionKind;
import io.holdfast.api.internal.BranchAddress;
import io.holdfast.core.Attributes;
import io.holdfast.core.BranchSpec;
import io.holdfast.core.CallPolicy;
import io.holdfast.core.Command;
import io.holdfast.core.Command.OperatorAction;
import io.holdfast.core.Imported;
import io.holdfast.core.Payload;
import io.holdfast.core.Reply;
import io.holdfast.core.SagaOrder;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.Coordinator.ListQuery;
import io.holdfast.engine.Coordinator.Page;
import io.holdfast.engine.Coordinator.TransactionView;
import io.holdfast.engine.TryAdmission;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Validates and executes the transaction operations of the native API. REST, gRPC and the embedded coordinator only convert requests and
 * results, so they accept the same input and report the same errors.
 * <p>
 * A rejected request is reported as an {@link ApiProblem}, either thrown or in the returned future; {@link ApiProblem#from} classifies all
 * other failures. Futures may complete on an engine thread. Thread-safe.
 */
public final class NativeOperations {

    /** Identifies a request between two services by the sequence numbers of the requests that led to it. */
    private static final Pattern CALL_PATH = Pattern.compile("\\d{1,6}(\\.\\d{1,6}){0,15}");

    /** The migration controller recognizes a blocked gid by this stored text. */
    private static final String BLOCKED_REASON = "nobody began it in time";

    private final AddressCheck addresses;
    private final int maxBranches;

    public NativeOperations(AddressCheck addresses, int maxBranches) {
        this.addresses = addresses;
        this.maxBranches = maxBranches;
    }

    public List<String> newGids(Coordinator coordinator, int count) {
        Bounds.number("count", count, 1, Bounds.MAX_AT_ONCE);
        List<String> gids = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            gids.add(coordinator.newGid());
        }
        return gids;
    }

    /** Begins a transaction, or returns the existing one with this gid or business key. */
    public CompletableFuture<Reply.Done> begin(Coordinator coordinator, Beginning beginning) {
        Command.Begin begin = beginning.command(beginning.gid().isEmpty() ? coordinator.newGid() : "", maxBranches);
        List<BranchSpec> called = begin.mode() == Mode.SAGA
                ? WorkflowOperations.withoutSignals(begin.branches())
                : begin.branches();
        return addresses.check(begin.gid(), called)
                .thenCompose(nothing -> submit(coordinator, begin))
                .thenApply(done -> {
                    BranchSpec other = done.changed()
                            ? null
                            : NewBranch.otherThanIn(done.transaction(), begin.branches());
                    if (other != null) {
                        throw new ApiProblem(ErrorCode.BRANCH_CONFLICT, "transaction " + done.transaction().gid()
                                + " already exists, and branch " + other.branchId()
                                + " is missing from it or has a different address or payload", null,
                                done.transaction());
                    }
                    int stored = done.transaction().branches().size();
                    if (!done.changed() && begin.mode() == Mode.SAGA && stored != begin.branches().size()) {
                        throw new ApiProblem(ErrorCode.BRANCH_CONFLICT,
                                "transaction " + done.transaction().gid() + " already exists with " + stored
                                        + " branches, but this request has " + begin.branches().size(),
                                null, done.transaction());
                    }
                    return done;
                });
    }

    /**
     * @param joined whether another process than the one that decides calls the Trys of these branches
     * @param tried  Trys that have succeeded
     */
    public CompletableFuture<Reply.Done> register(Coordinator coordinator, String gid, List<NewBranch> branches,
            boolean joined, List<Command.Tried> tried) {
        Bounds.knownGid("gid", gid);
        Bounds.count("branches", branches.size(), maxBranches);
        Bounds.count("tried", tried.size(), maxBranches);
        if (branches.isEmpty() && tried.isEmpty()) {
            throw ApiProblem.field("branches", "empty", "at least one branch");
        }
        tried.forEach(one -> checkResult("tried", one.branchId(), one.result()));
        for (NewBranch branch : branches) {
            if (!branch.after().isEmpty()) {
                throw ApiProblem.field("after of branch " + branch.branchId(), "given",
                        "only when beginning a Saga whose order is graph");
            }
        }
        List<BranchSpec> specs = NewBranch.specs(branches);
        return addresses.check(gid, specs)
                .thenCompose(nothing -> submit(coordinator, new Command.Register(gid, specs, joined, tried)));
    }

    /**
     * Atomically records an unused gid as a cancelled TCC, so that a delayed begin runs nothing. An existing transaction is never changed,
     * and is a conflict unless it is cancelled.
     */
    public CompletableFuture<Reply.Done> block(Coordinator coordinator, String gid) {
        Command.Begin cancelled = new Command.Begin(Bounds.newGid(gid), Mode.TCC, Bounds.DEFAULT_DEADLINE_MILLIS,
                CallPolicy.NATIVE, SagaOrder.SEQUENTIAL, Attributes.NONE, List.of())
                .continuing(new Imported(0, Decision.CANCEL, BLOCKED_REASON, 0, List.of()));
        if (coordinator.activeVersion() < cancelled.neededVersion()) {
            throw new ApiProblem(ErrorCode.UNSUPPORTED, "a gid cannot be blocked until every node of the cluster"
                    + " supports it: upgrade all nodes, and start those that are down", null, null);
        }
        return coordinator.submit(cancelled).thenApply(reply -> {
            Transaction ofOtherKind = reply instanceof Reply.Refused refused ? refused.transaction() : null;
            Reply.Done done = ofOtherKind == null ? done(reply) : new Reply.Done(ofOtherKind, false);
            if (done.transaction().state() != State.CANCELLED) {
                throw new ApiProblem(ErrorCode.WRONG_STATE, "gid " + gid + " cannot be blocked: its transaction is "
                        + done.transaction().state(), null, done.transaction());
            }
            return done;
        });
    }

    /** Completes with the address that is now recorded for the branch. */
    public CompletableFuture<BranchAddress> bind(Coordinator coordinator, Command.Bind bind) {
        Bounds.knownGid("gid", bind.gid());
        Bounds.knownGid("branchId", bind.branchId());
        if (BranchAddress.tryParse(bind.address()) == null) {
            throw ApiProblem.field("address", ApiProblem.shown(bind.address()), BranchAddress.SYNTAX);
        }
        return submit(coordinator, bind).thenApply(done -> bind.recordedIn(done.transaction()));
    }

    /** Checks that a Try may be relayed to its participant, and completes with the recorded address of the branch. */
    public CompletableFuture<TryAdmission.Admitted> admitTry(Coordinator coordinator, String gid, String branchId,
            String address, long timeoutMillis) {
        Bounds.knownGid("gid", gid);
        Bounds.number("timeoutMillis", timeoutMillis, 1, Bounds.MAX_WAIT_MILLIS);
        return TryAdmission.check(coordinator, gid, branchId, address).thenApply(admission -> switch (admission) {
            case TryAdmission.Admitted admitted -> admitted;
            case TryAdmission.Rejected rejected ->
                throw new ApiProblem(rejected.code(), rejected.message(), null, rejected.transaction());
        });
    }

    public CompletableFuture<Reply.Done> decide(Coordinator coordinator, Command.Decide decide) {
        Bounds.knownGid("gid", decide.gid());
        Bounds.prose("reason", decide.reason(), Bounds.MAX_REASON_CHARS);
        if (decide.decision() == Decision.CONFIRM) {
            require(decide.reason().isEmpty(), "reason", Decision.CANCEL);
        } else {
            require(decide.tryResults().isEmpty(), "tryResults", Decision.CONFIRM);
            require(decide.givenUp().isEmpty(), "givenUp", Decision.CONFIRM);
        }
        checkTrys(decide.tryResults(), decide.givenUp());
        return submit(coordinator, decide);
    }

    /** Transfers the decision of a TCC to its caller's database transaction, which may commit once this has succeeded. */
    public CompletableFuture<Reply.Done> prepare(Coordinator coordinator, Command.Prepare prepare) {
        Bounds.knownGid("gid", prepare.gid());
        Bounds.number("checkAfterMillis", prepare.callback().afterMillis(), 1, Bounds.MAX_CHECK_AFTER_MILLIS);
        checkTrys(prepare.tryResults(), prepare.givenUp());
        String callback = prepare.callback().url();
        if (!isCommitCheck(callback)) {
            throw ApiProblem.field("callback", ApiProblem.shown(callback),
                    "an http or https URL, or branch:" + BranchAddress.COMMIT_CHECK + "@FENCE[/ROUTE]");
        }
        return addresses.check(prepare.gid(), List.of(new BranchSpec("callback", callback, "", Payload.EMPTY)))
                .thenCompose(nothing -> submit(coordinator, prepare));
    }

    /** Without a fence, another database could be asked. It would find no marker, and cancel a TCC that has committed. */
    private static boolean isCommitCheck(String callback) {
        BranchAddress address = BranchAddress.tryParse(callback);
        return address == null
                ? callback.startsWith("http://") || callback.startsWith("https://")
                : address.name().equals(BranchAddress.COMMIT_CHECK) && address.isFenced();
    }

    /** Decides a prepared TCC as its caller's database transaction has ended. */
    public CompletableFuture<Reply.Done> resolve(Coordinator coordinator, String gid, Decision decision,
            String reason) {
        Bounds.knownGid("gid", gid);
        Bounds.prose("reason", reason, Bounds.MAX_REASON_CHARS);
        require(decision == Decision.CANCEL || reason.isEmpty(), "reason", Decision.CANCEL);
        return submit(coordinator,
                new Command.Resolve(gid, TransactionKind.TCC, decision, reason, Command.CallChanges.NONE, 0, ""));
    }

    private void checkTrys(List<Command.TryResult> results, List<String> givenUp) {
        Bounds.count("tryResults", results.size(), maxBranches);
        Bounds.count("givenUp", givenUp.size(), maxBranches);
        results.forEach(result -> checkResult("tryResults", result.branchId(), result.payload()));
        for (String path : givenUp) {
            if (!CALL_PATH.matcher(path).matches()) {
                throw ApiProblem.field("givenUp", ApiProblem.shown(path),
                        "numbers separated by dots, for example 2.1");
            }
        }
    }

    private static void require(boolean isAbsent, String field, Decision only) {
        if (!isAbsent) {
            throw ApiProblem.field(field, "given",
                    "only with the decision " + only.name().toLowerCase(Locale.ROOT));
        }
    }

    private static void checkResult(String field, String branchId, @Nullable Payload result) {
        if (result != null && result.sizeBytes() > Bounds.MAX_TRY_RESULT_BYTES) {
            throw ApiProblem.tooLarge(field + "." + ApiProblem.shown(branchId), result.sizeBytes() + " bytes",
                    "at most " + Bounds.MAX_TRY_RESULT_BYTES + " bytes");
        }
    }

    static CompletableFuture<Reply.Done> submit(Coordinator coordinator, Command command) {
        return coordinator.submit(command).thenApply(NativeOperations::done);
    }

    private static Reply.Done done(Reply reply) {
        return switch (reply.ofTransaction()) {
            case Reply.Done done -> done;
            case Reply.Refused refused -> throw ApiProblem.refused(refused);
        };
    }

    public CompletableFuture<TransactionView> find(Coordinator coordinator, String gid) {
        Bounds.knownGid("gid", gid);
        return coordinator.find(gid).thenApply(view -> known(gid, view));
    }

    /** Returns {@code found}, or throws {@code not_found} if it is null. */
    public static <T> T known(String gid, @Nullable T found) {
        if (found == null) {
            throw ApiProblem.notFound(gid);
        }
        return found;
    }

    public CompletableFuture<Page> list(Coordinator coordinator, ListQuery query) {
        check(query);
        return coordinator.list(query);
    }

    /** Rejects a query that exceeds the limits of the API. */
    public static void check(ListQuery query) {
        Bounds.number("limit", query.limit(), 1, Bounds.MAX_AT_ONCE);
        Bounds.businessKey(query.businessKey());
        Bounds.timeRange("", query.createdFromWallMillis(), query.createdToWallMillis());
        Bounds.cursor(query.cursor());
    }

    /** As {@link Coordinator#watch}; refuses an unknown transaction. */
    public CompletableFuture<Coordinator.Watch> watch(Coordinator coordinator, String gid,
            Consumer<Transaction> watcher) {
        Bounds.knownGid("gid", gid);
        return coordinator.watch(gid, watcher).thenApply(watch -> known(gid, watch));
    }

    public CompletableFuture<Reply.Alive> heartbeat(Coordinator coordinator, List<String> gids) {
        Bounds.count("gids", gids.size(), Bounds.MAX_AT_ONCE);
        if (gids.isEmpty()) {
            throw ApiProblem.field("gids", "empty", "1 to " + Bounds.MAX_AT_ONCE + " gids");
        }
        for (int i = 0; i < gids.size(); i++) {
            Bounds.knownGid("gids[" + i + "]", gids.get(i));
        }
        return coordinator.submit(new Command.Heartbeat(gids)).thenApply(reply -> switch (reply) {
            case Reply.Alive alive -> alive;
            case Reply.Refused refused -> throw ApiProblem.refused(refused);
            default -> throw new IllegalStateException("unexpected reply to a heartbeat: " + reply);
        });
    }

    /**
     * Executes an operator command for one transaction.
     *
     * @param confirmGid must repeat the gid for settle, and be empty for all other actions
     */
    public CompletableFuture<Reply.Done> operate(Coordinator coordinator, String gid, OperatorCommand command,
            String confirmGid) {
        Bounds.knownGid("gid", gid);
        if (command.action() == OperatorAction.SETTLE && !confirmGid.equals(gid)) {
            throw ApiProblem.field("confirmGid", ApiProblem.shown(confirmGid),
                    "the gid of the transaction; required because settle permanently stops all participant calls");
        }
        if (command.action() != OperatorAction.SETTLE && !confirmGid.isEmpty()) {
            throw ApiProblem.field("confirmGid", "given", "only with the action settle");
        }
        return submit(coordinator, command.forGid(gid));
    }
}
