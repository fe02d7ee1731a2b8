package io.holdfast.dtm.transaction;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.api.Decision;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.Mode;
import io.holdfast.api.State;
import io.holdfast.api.TransactionKind;
import io.holdfast.core.Attributes;
import io.holdfast.core.BranchSpec;
import io.holdfast.core.Command;
import io.holdfast.core.KindTerms;
import io.holdfast.core.Reply;
import io.holdfast.core.SagaOrder;
import io.holdfast.core.Text;
import io.holdfast.core.Transaction;
import io.holdfast.dtm.format.DtmAnswers;
import io.holdfast.dtm.format.DtmBranches;
import io.holdfast.dtm.format.DtmHeaders;
import io.holdfast.dtm.format.DtmJsonRpcAddress;
import io.holdfast.dtm.format.DtmOptions;
import io.holdfast.dtm.format.DtmRequest;
import io.holdfast.dtm.format.DtmResult;
import io.holdfast.dtm.format.TransType;
import io.holdfast.dtm.store.DtmBegins;
import io.holdfast.dtm.store.DtmCallOrder;
import io.holdfast.dtm.store.DtmStored;
import io.holdfast.engine.ErrorTexts;
import io.holdfast.protocol.dtm.CallOrder;
import io.holdfast.protocol.dtm.DtmIds;
import io.holdfast.protocol.dtm.DtmProblem;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/**
 * TCC and XA: prepare begins, registerBranch registers, submit and abort decide. A branch of XA has one address, which is told to commit or
 * to roll back.
 * <p>
 * Two differences from dtm are intended. First, submit of a gid that was never prepared (or was forgotten) is refused; dtm would create a
 * transaction without branches and report success, and no tried branch would ever be confirmed. Second, registering a branch twice with the
 * same contents succeeds, so that a client without an answer can repeat the request; dtm answers 500. Nested branches are excepted.
 */
final class DtmTcc {

    /** dtm's clients append two digits for each level. */
    private static final Pattern NESTED_BRANCH = Pattern.compile("(0[1-9]|[1-9][0-9]){2,}");

    private final DtmBegins begins;
    private final DtmCallOrder order;
    private final RecentReruns reruns = new RecentReruns();

    DtmTcc(DtmBegins begins, DtmCallOrder order) {
        this.order = order;
        this.begins = begins;
    }

    CompletableFuture<DtmResult> prepare(DtmRequest request, TransType type) throws DtmProblem {
        DtmOptions options = DtmOptions.of(Mode.TCC, request);
        String gid = DtmIds.newGid(request.body());
        boolean isXa = type == TransType.XA;
        // The second phase of XA runs no business logic, so its order does not matter.
        CompletableFuture<CallOrder> calls = isXa ? completedFuture(CallOrder.PARALLEL) : order.of(request);
        return calls.thenCompose(chosen -> {
            Command.Begin begin = new Command.Begin(gid, Mode.TCC, options.deadlineMillis(), options.policy(),
                    chosen == CallOrder.SEQUENTIAL ? SagaOrder.REVERSE : SagaOrder.SEQUENTIAL,
                    isXa ? options.attributes().over(Attributes.XA) : options.attributes(), List.of())
                    .as(isXa ? KindTerms.XA : KindTerms.TCC);
            return begins.begin(request, begin).thenApply(reply -> switch (reply.ofTransaction()) {
                case Reply.Done done -> prepared(begin, type, done);
                case Reply.Refused refused ->
                    DtmAnswers.refused(refused, stored -> DtmAnswers.cannotPrepare(stored, type));
            });
        });
    }

    private DtmResult prepared(Command.Begin begin, TransType type, Reply.Done done) {
        Transaction stored = done.transaction();
        if (!done.changed() && stored.state() != State.TRYING) {
            return DtmAnswers.cannotPrepare(stored, type);
        }
        if (!stored.branches().isEmpty() && stored.kind() == TransactionKind.XA) {
            // On MySQL, the second run would roll back a branch that the first one still commits.
            return DtmAnswers.error("XA transaction " + stored.gid()
                    + " has branches that are registered already, so it cannot run again. Query it for its outcome");
        }
        if (!stored.branches().isEmpty() && !DtmHeaders.areSentBy(stored, begin.attributes().headers())) {
            return DtmAnswers.taken(stored);
        }
        if (!done.changed()) {
            reruns.add(begin.gid());
        }
        return DtmAnswers.success();
    }

    CompletableFuture<DtmResult> register(DtmRequest request) throws DtmProblem {
        request.body().requireOnlyTexts();
        DtmIds.requireWhole(request.body());
        TransType type = request.type();
        if (type != TransType.TCC && type != TransType.XA) {
            return completedFuture(DtmAnswers.unknownType(request.transType()));
        }
        String gid = DtmIds.gid(request.body());
        BranchSpec branch = type == TransType.XA ? DtmBranches.xa(request.body()) : DtmBranches.tcc(request.body());
        if (!DtmJsonRpcAddress.isMarked(branch)) {
            return register(request, type, gid, branch);
        }
        // A branch does not name the protocol of its transaction.
        return DtmStored.find(request.coordinator(), gid).thenCompose(stored -> register(request, type, gid,
                stored != null && DtmOptions.namesJsonRpc(stored) ? DtmJsonRpcAddress.of(branch) : branch));
    }

    private CompletableFuture<DtmResult> register(DtmRequest request, TransType type, String gid, BranchSpec branch) {
        Command.Register register = new Command.Register(gid, List.of(branch), false, List.of(), type.kind());
        return begins.ifAllowed(gid, register.branches(), () -> request.coordinator().submit(register))
                .thenApply(reply -> reply instanceof Reply.Refused refused
                        ? DtmAnswers.notRegistered(gid, type, branch.branchId(), refused)
                        : registered(branch, reply));
    }

    /**
     * Each {@code TccFromQuery} numbers its branches from 01 again. A repeated nested branch can therefore be a second item, whose Try the
     * barrier would skip.
     */
    private static DtmResult registered(BranchSpec branch, Reply reply) {
        return reply instanceof Reply.Done done && !done.changed() && NESTED_BRANCH.matcher(branch.branchId()).matches()
                ? DtmAnswers.error("nested branch " + branch.branchId()
                        + " is registered already. Call TccFromQuery once per request, and use its result for all branches")
                : DtmAnswers.success();
    }

    CompletableFuture<DtmResult> submit(DtmRequest request, TransType type) throws DtmProblem {
        String gid = DtmIds.gid(request.body());
        boolean waits = request.body().flag("wait_result");
        long patience = DtmOptions.patienceMillis(request.body());
        return confirm(request, gid, type.kind(), DtmOptions.atSubmit(request))
                .thenCompose(reply -> switch (reply.ofTransaction()) {
                    case Reply.Done done -> {
                        // A confirm becomes a cancel if the Try of a joined service is missing.
                        State state = done.transaction().state();
                        if (state == State.CONFIRMED && reruns.contains(gid)) {
                            // The other run has committed this run's branches.
                            yield completedFuture(DtmAnswers.success());
                        }
                        if (state.decision() == Decision.CANCEL || !done.changed() && state != State.CONFIRMING) {
                            yield completedFuture(DtmAnswers.submittedBefore(done.transaction(), type));
                        }
                        yield waits
                                ? DtmWait.forTcc(request.coordinator(), done.transaction(), patience)
                                : completedFuture(DtmAnswers.success());
                    }
                    case Reply.Refused refused -> completedFuture(DtmAnswers.notSubmitted(gid, type, refused));
                });
    }

    /**
     * Decides cancel. It looks up the type first, because on this wire a client can only abort TCC, XA and prepared messages.
     */
    CompletableFuture<DtmResult> abort(DtmRequest request) throws DtmProblem {
        String gid = DtmIds.gid(request.body());
        String transType = request.transType();
        String given = request.body().anyText("rollback_reason");
        String reason = Text.clip(ErrorTexts.redact(given));
        boolean waits = request.body().flag("wait_result");
        long patience = DtmOptions.patienceMillis(request.body());
        return DtmStored.find(request.coordinator(), gid).thenCompose(stored -> {
            if (stored == null) {
                return completedFuture(DtmAnswers.unknownGid(gid));
            }
            if (!isAbortable(stored, transType)) {
                return completedFuture(DtmAnswers.cannotAbort(stored));
            }
            return request.coordinator()
                    .submit(stored.kind() == TransactionKind.MESSAGE
                            ? Command.Resolve.cancel(gid, TransactionKind.MESSAGE, reason)
                            : new Command.Decide(gid, Decision.CANCEL, reason, List.of()))
                    .thenCompose(reply -> reply instanceof Reply.Done done && isAborting(done)
                            && (waits || done.transaction().terms().attributes().waitResult())
                                    ? DtmWait.forAbort(request.coordinator(), done.transaction(), patience)
                                    : completedFuture(aborted(gid, reply)));
        });
    }

    /**
     * The client of a workflow takes back its steps itself, and nothing takes back a message that is sent. Clients need not name the type of
     * a message.
     */
    private static boolean isAbortable(Transaction stored, String transType) {
        TransType type = TransType.of(stored);
        boolean isNamed = transType.equals(type.wireName());
        return switch (type) {
            case TCC, XA -> isNamed;
            case MSG -> stored.state() == State.TRYING && (isNamed || transType.isEmpty());
            case SAGA, WORKFLOW -> false;
        };
    }

    private static boolean isAborting(Reply.Done done) {
        return done.changed() || done.transaction().state() == State.CANCELLING;
    }

    private static DtmResult aborted(String gid, Reply reply) {
        return switch (reply.ofTransaction()) {
            case Reply.Done done -> isAborting(done)
                    ? DtmAnswers.success()
                    : DtmAnswers.cannotAbort(done.transaction());
            case Reply.Refused refused -> refused.code() == ErrorCode.NOT_FOUND && refused.transaction() == null
                    ? DtmAnswers.unknownGid(gid)
                    : DtmAnswers.refused(refused, DtmAnswers::cannotAbort);
        };
    }

    private static CompletableFuture<Reply> confirm(DtmRequest request, String gid, TransactionKind kind,
            Command.CallChanges calls) {
        CompletableFuture<Command.CallChanges> complete = !calls.headers().isEmpty()
                ? DtmStored.find(request.coordinator(), gid)
                        .thenApply(stored -> DtmHeaders.keepingContent(calls, stored))
                : completedFuture(calls);
        return complete.thenCompose(changes -> request.coordinator()
                .submit(new Command.Decide(gid, Decision.CONFIRM, "", List.of(), changes, List.of(), kind)));
    }
}
