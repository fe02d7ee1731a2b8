package io.holdfast.dtm;

import io.holdfast.admission.address.AddressGuard;
import io.holdfast.api.ErrorCode;
import io.holdfast.core.BranchSpec;
import io.holdfast.core.Command;
import io.holdfast.core.Imported;
import io.holdfast.core.KindTerms;
import io.holdfast.core.Payload;
import io.holdfast.core.Reply;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator;
import io.holdfast.ingress.http.AuditFilter;
import io.holdfast.ingress.http.Endpoints;
import io.holdfast.protocol.dtm.DtmBody;
import io.holdfast.protocol.dtm.DtmProblem;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Imports an unfinished transaction of dtm in one log entry. A dry run makes the same checks and logs nothing. Thread-safe. */
final class DtmImport {

    private final AddressGuard guard;
    private final DtmGidCase gids;
    private final int maxBranches;

    DtmImport(AddressGuard guard, DtmGidCase gids, int maxBranches) {
        this.guard = guard;
        this.gids = gids;
        this.maxBranches = maxBranches;
    }

    CompletableFuture<DtmResult> run(Endpoints.Request request) throws DtmProblem {
        DtmBody body = DtmBody.parse(request.body());
        boolean isDryRun = body.flag("dry_run");
        Command.Begin begin = new DtmImportCommand(request, body).command();
        AuditFilter.concerns(request.route(), (isDryRun ? "dry run of " : "") + "transaction " + begin.gid());
        List<BranchSpec> called = called(begin);
        Coordinator coordinator = request.coordinator();
        requireSupported(coordinator);
        if (begin.branches().size() > maxBranches) {
            throw new DtmProblem(ErrorCode.TOO_LARGE,
                    "the transaction has " + begin.branches().size() + " branches: increase limits.maxBranches",
                    "at most " + maxBranches + " branches");
        }
        return coordinator.find(begin.gid()).thenComposeAsync(known -> known != null
                ? CompletableFuture.completedFuture(result(begin, known.transaction()))
                : guard.check(begin.gid(), called).thenCompose(rejected -> {
                    if (rejected != null) {
                        return CompletableFuture.completedFuture(DtmAnswers.refused(rejected));
                    }
                    return isDryRun
                            ? CompletableFuture.completedFuture(DtmAnswers.success())
                            : submit(request, begin);
                }), request.readers());
    }

    static void requireSupported(Coordinator coordinator) throws DtmProblem {
        if (coordinator.activeVersion() < Imported.SINCE_VERSION) {
            throw new DtmProblem(ErrorCode.UNSUPPORTED,
                    "an import requires this release on every node: upgrade all nodes, and start those that are down",
                    null);
        }
    }

    private CompletableFuture<DtmResult> submit(Endpoints.Request request, Command.Begin begin) {
        return gids.begin(request.coordinator(), request.readers(), begin)
                .thenApply(reply -> switch (reply.ofTransaction()) {
                    case Reply.Done done -> result(begin, done.transaction());
                    case Reply.Refused refused -> DtmAnswers.refused(refused);
                });
    }

    private static List<BranchSpec> called(Command.Begin begin) throws DtmProblem {
        List<BranchSpec> called = new ArrayList<>(begin.branches());
        if (begin.kindTerms() instanceof KindTerms.Owned owned) {
            // The name of a workflow travels like a branch id.
            String id = owned instanceof KindTerms.Workflow
                    ? DtmWorkflowInput.of(begin.attributes().customData()).name()
                    : "00";
            called.add(new BranchSpec(id, owned.callback().url(), "", Payload.EMPTY));
        }
        return called;
    }

    /** A workflow may have recorded further steps since its import. */
    private static DtmResult result(Command.Begin begin, Transaction stored) {
        boolean isSame = stored.terms().attributes().label(DtmImportCommand.ORIGIN)
                .equals(begin.attributes().label(DtmImportCommand.ORIGIN))
                && stored.kind() == begin.kindTerms().kind() && stored.branches().size() >= begin.branches().size()
                && IntStream.range(0, begin.branches().size())
                        .allMatch(i -> stored.branches().get(i).sameAs(begin.branches().get(i)));
        return isSame
                ? DtmAnswers.success()
                : new DtmResult.Refused(ErrorCode.BRANCH_CONFLICT,
                        "gid " + begin.gid() + " already belongs to another transaction", null);
    }
}
