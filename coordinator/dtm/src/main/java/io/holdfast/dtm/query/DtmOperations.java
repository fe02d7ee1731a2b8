package io.holdfast.dtm.query;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.api.ErrorCode;
import io.holdfast.core.Command;
import io.holdfast.core.Command.OperatorAction;
import io.holdfast.core.Reply;
import io.holdfast.core.Transaction;
import io.holdfast.dtm.format.DtmAnswers;
import io.holdfast.dtm.format.DtmRequest;
import io.holdfast.dtm.format.DtmResult;
import io.holdfast.protocol.dtm.DtmIds;
import io.holdfast.protocol.dtm.DtmProblem;
import io.holdfast.runtime.call.CommandLog;
import java.util.concurrent.CompletableFuture;

/**
 * The commands of operators. forceStop settles by hand: no participant is called any more, no decision changes, and the audit
 * trail records the command.
 */
public final class DtmOperations {

    static final String ACTOR = "dtm-http";

    private DtmOperations() {
    }

    public static CompletableFuture<DtmResult> forceStop(DtmRequest request) throws DtmProblem {
        return operate(request, DtmIds.gid(request.body()), OperatorAction.SETTLE, "forceStop on the dtm wire");
    }

    public static CompletableFuture<DtmResult> resetNextCronTime(DtmRequest request) throws DtmProblem {
        return operate(request, DtmIds.gid(request.body()), OperatorAction.RETRY, "resetNextCronTime on the dtm wire");
    }

    /** This protocol can neither confirm a retry that compensates a state machine, nor show what a settlement leaves behind. */
    private static CompletableFuture<DtmResult> operate(DtmRequest request, String gid, OperatorAction action,
            String reason) {
        return request.coordinator().peek(gid).thenCompose(found -> found != null && found.hasResources()
                ? completedFuture(new DtmResult.Refused(ErrorCode.WRONG_STATE,
                        "this is a Seata transaction; use holdfast tx retry or tx settle", null))
                : submit(request, gid, action, reason));
    }

    private static CompletableFuture<DtmResult> submit(DtmRequest request, String gid, OperatorAction action,
            String reason) {
        Command.Operate order = new Command.Operate(gid, action, ACTOR, reason);
        return request.coordinator().submit(order)
                .thenApply(reply -> switch (reply.ofTransaction()) {
                    case Reply.Done done -> CommandLog.done(order, done).changed() || action == OperatorAction.RETRY
                            ? DtmAnswers.success()
                            : DtmAnswers.cannotForceStop(done.transaction().state());
                    case Reply.Refused refused -> refused(gid, action, refused);
                });
    }

    private static DtmResult refused(String gid, OperatorAction action, Reply.Refused refused) {
        Transaction stored = refused.transaction();
        if (stored != null && action == OperatorAction.SETTLE) {
            return DtmAnswers.cannotForceStop(stored.state());
        }
        return refused.code() == ErrorCode.NOT_FOUND ? DtmAnswers.unknownGid(gid) : DtmAnswers.refused(refused);
    }
}
