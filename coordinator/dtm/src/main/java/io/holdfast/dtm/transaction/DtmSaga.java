package io.holdfast.dtm.transaction;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.api.Mode;
import io.holdfast.api.State;
import io.holdfast.core.BranchSpec;
import io.holdfast.core.Command;
import io.holdfast.core.Reply;
import io.holdfast.core.Transaction;
import io.holdfast.dtm.format.DtmAnswers;
import io.holdfast.dtm.format.DtmBranches;
import io.holdfast.dtm.format.DtmHeaders;
import io.holdfast.dtm.format.DtmOptions;
import io.holdfast.dtm.format.DtmRequest;
import io.holdfast.dtm.format.DtmResult;
import io.holdfast.dtm.format.TransType;
import io.holdfast.dtm.store.DtmBegins;
import io.holdfast.dtm.store.DtmStored;
import io.holdfast.protocol.dtm.DtmIds;
import io.holdfast.protocol.dtm.DtmProblem;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Saga: submit begins the transaction, and it runs at once. */
final class DtmSaga {

    private final DtmBegins begins;
    private final int maxBranches;

    DtmSaga(DtmBegins begins, int maxBranches) {
        this.begins = begins;
        this.maxBranches = maxBranches;
    }

    CompletableFuture<DtmResult> submit(DtmRequest request) throws DtmProblem {
        DtmOptions options = DtmOptions.of(Mode.SAGA, request);
        long patience = DtmOptions.patienceMillis(request.body());
        List<BranchSpec> branches = DtmBranches.saga(request.body(), maxBranches).stream().map(request::branch)
                .toList();
        Command.Begin begin = new Command.Begin(DtmIds.newGid(request.body()), Mode.SAGA, options.deadlineMillis(),
                options.policy(), DtmSagaOrder.of(options, branches.size()), options.attributes(), branches);
        return begins.begin(request, begin).thenCompose(reply -> switch (reply.ofTransaction()) {
            case Reply.Done done -> submitted(request, begin, patience, done);
            case Reply.Refused refused ->
                completedFuture(DtmAnswers.refused(refused, stored -> DtmAnswers.cannotSubmit(stored, TransType.SAGA)));
        });
    }

    private static CompletableFuture<DtmResult> submitted(DtmRequest request, Command.Begin begin,
            long patienceMillis, Reply.Done done) {
        Transaction saga = done.transaction();
        boolean isRunning = saga.state() == State.RUNNING;
        if (!done.changed() && !repeats(begin, saga)) {
            return completedFuture(isRunning ? DtmAnswers.taken(saga) : DtmAnswers.cannotSubmit(saga, TransType.SAGA));
        }
        if (!done.changed() && !isRunning) {
            return completedFuture(DtmAnswers.submittedBefore(saga, TransType.SAGA));
        }
        return begin.attributes().waitResult()
                ? DtmWait.forSaga(request.coordinator(), saga, patienceMillis)
                : completedFuture(DtmAnswers.success());
    }

    /**
     * Compares the contents. Id generators can repeat ids, for example on cloned machines: without this check the second Saga would be
     * reported as running, and never run.
     */
    private static boolean repeats(Command.Begin begin, Transaction stored) {
        return stored.branches().size() == begin.branches().size() && DtmStored.startsWith(stored, begin.branches())
                && DtmHeaders.areSentBy(stored, begin.attributes().headers());
    }
}
