package io.holdfast.dtm;

import io.holdfast.admission.address.AddressGuard;
import io.holdfast.api.Mode;
import io.holdfast.api.State;
import io.holdfast.core.Branch;
import io.holdfast.core.BranchSpec;
import io.holdfast.core.Command;
import io.holdfast.core.Reply;
import io.holdfast.core.Transaction;
import io.holdfast.protocol.dtm.DtmIds;
import io.holdfast.protocol.dtm.DtmProblem;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Saga: submit begins the transaction, and it runs at once. */
final class DtmSaga {

    private static final String SAGA = "saga";

    private final AddressGuard guard;
    private final DtmGidCase gids;
    private final int maxBranches;

    DtmSaga(AddressGuard guard, DtmGidCase gids, int maxBranches) {
        this.guard = guard;
        this.gids = gids;
        this.maxBranches = maxBranches;
    }

    CompletableFuture<DtmResult> submit(DtmRequest request) throws DtmProblem {
        DtmOptions options = DtmOptions.of(Mode.SAGA, request);
        long patience = DtmOptions.patienceMillis(request.body());
        List<BranchSpec> branches = DtmBranches.saga(request.body(), maxBranches).stream().map(request::branch)
                .toList();
        Command.Begin begin = new Command.Begin(DtmIds.newGid(request.body()), Mode.SAGA, options.deadlineMillis(),
                options.policy(), DtmSagaOrder.of(options, branches.size()), options.attributes(), branches);
        return guard.check(begin.gid(), branches).thenCompose(rejected -> rejected != null
                ? CompletableFuture.completedFuture(DtmAnswers.refused(rejected))
                : gids.begin(request.coordinator(), request.executor(), begin)
                        .thenCompose(reply -> submitted(request, begin, patience, reply)));
    }

    private static CompletableFuture<DtmResult> submitted(DtmRequest request, Command.Begin begin,
            long patienceMillis, Reply reply) {
        return switch (reply.ofTransaction()) {
            case Reply.Done done -> {
                State state = done.transaction().state();
                if (!done.changed() && state != State.RUNNING) {
                    yield CompletableFuture.completedFuture(repeats(begin, done.transaction())
                            ? DtmAnswers.submittedBefore(done.transaction(), SAGA)
                            : DtmAnswers.cannotSubmit(done.transaction(), SAGA));
                }
                if (!done.changed() && !repeats(begin, done.transaction())) {
                    yield CompletableFuture.completedFuture(DtmAnswers.taken(done.transaction()));
                }
                yield begin.attributes().waitResult()
                        ? DtmWait.forSaga(request.coordinator(), done.transaction(), patienceMillis)
                        : CompletableFuture.completedFuture(DtmAnswers.success());
            }
            case Reply.Refused refused -> {
                Transaction inTheWay = refused.transaction();
                yield CompletableFuture.completedFuture(inTheWay == null
                        ? DtmAnswers.refused(refused)
                        : DtmAnswers.cannotSubmit(inTheWay, SAGA));
            }
        };
    }

    /**
     * Compares the contents. Id generators can repeat ids, for example on cloned machines: without this check the second Saga would be
     * reported as running, and never run.
     */
    private static boolean isSame(List<Branch> running, List<BranchSpec> submitted) {
        boolean same = running.size() == submitted.size();
        for (int i = 0; same && i < running.size(); i++) {
            same = running.get(i).sameAs(submitted.get(i));
        }
        return same;
    }

    private static boolean repeats(Command.Begin begin, Transaction stored) {
        return isSame(stored.branches(), begin.branches())
                && DtmHeaders.areSentBy(stored, begin.attributes().headers());
    }
}
