package io.holdfast.dtm.migration;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.api.ErrorCode;
import io.holdfast.core.Command;
import io.holdfast.core.Imported;
import io.holdfast.core.Reply;
import io.holdfast.core.Transaction;
import io.holdfast.dtm.format.DtmAnswers;
import io.holdfast.dtm.format.DtmResult;
import io.holdfast.dtm.store.DtmBegins;
import io.holdfast.dtm.store.DtmStored;
import io.holdfast.engine.Coordinator;
import io.holdfast.ingress.http.AuditFilter;
import io.holdfast.ingress.http.Endpoints;
import io.holdfast.protocol.dtm.DtmBody;
import io.holdfast.protocol.dtm.DtmProblem;
import java.util.concurrent.CompletableFuture;

/** Imports an unfinished transaction of dtm in one log entry. A dry run makes the same checks and logs nothing. Thread-safe. */
final class DtmImport {

    private final DtmBegins begins;
    private final int maxBranches;

    DtmImport(DtmBegins begins, int maxBranches) {
        this.begins = begins;
        this.maxBranches = maxBranches;
    }

    CompletableFuture<DtmResult> run(Endpoints.Request request) throws DtmProblem {
        DtmBody body = DtmBody.parse(request.body());
        boolean isDryRun = body.flag("dry_run");
        Command.Begin begin = new DtmImportCommand(request, body).command();
        AuditFilter.concerns(request.route(), (isDryRun ? "dry run of " : "") + "transaction " + begin.gid());
        Coordinator coordinator = request.coordinator();
        requireSupported(coordinator);
        if (begin.branches().size() > maxBranches) {
            throw new DtmProblem(ErrorCode.TOO_LARGE,
                    "the transaction has " + begin.branches().size() + " branches: increase limits.maxBranches",
                    "at most " + maxBranches + " branches");
        }
        return coordinator.find(begin.gid()).thenComposeAsync(known -> known != null
                ? completedFuture(result(begin, known.transaction()))
                : begins.guard().check(begin.gid(), DtmBegins.calls(begin)).thenCompose(rejected -> {
                    if (rejected != null) {
                        return completedFuture(DtmAnswers.refused(rejected));
                    }
                    return isDryRun
                            ? completedFuture(DtmAnswers.success())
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
        return begins.gids().begin(request.coordinator(), request.readers(), begin)
                .thenApply(reply -> switch (reply.ofTransaction()) {
                    case Reply.Done done -> result(begin, done.transaction());
                    case Reply.Refused refused -> DtmAnswers.refused(refused);
                });
    }

    /** A workflow may have recorded further steps since its import. */
    private static DtmResult result(Command.Begin begin, Transaction stored) {
        boolean isSame = stored.terms().attributes().label(DtmImportCommand.ORIGIN)
                .equals(begin.attributes().label(DtmImportCommand.ORIGIN))
                && stored.kind() == begin.kindTerms().kind() && DtmStored.startsWith(stored, begin.branches());
        return isSame
                ? DtmAnswers.success()
                : new DtmResult.Refused(ErrorCode.BRANCH_CONFLICT,
                        "gid " + begin.gid() + " already belongs to another transaction", null);
    }
}
