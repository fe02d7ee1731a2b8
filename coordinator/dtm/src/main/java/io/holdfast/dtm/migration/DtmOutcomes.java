package io.holdfast.dtm.migration;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.api.Decision;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.Ids;
import io.holdfast.api.Mode;
import io.holdfast.core.Attributes;
import io.holdfast.core.CallPolicy;
import io.holdfast.core.Callback;
import io.holdfast.core.Command;
import io.holdfast.core.Imported;
import io.holdfast.core.KindTerms;
import io.holdfast.core.Reply;
import io.holdfast.core.SagaOrder;
import io.holdfast.core.Text;
import io.holdfast.core.Transaction;
import io.holdfast.dtm.format.DtmOptions;
import io.holdfast.dtm.format.DtmRequest;
import io.holdfast.dtm.format.DtmStep;
import io.holdfast.dtm.format.DtmWorkflowInput;
import io.holdfast.dtm.format.TransType;
import io.holdfast.dtm.store.DtmGidCase;
import io.holdfast.dtm.store.DtmStored;
import io.holdfast.engine.Retention;
import io.holdfast.ingress.http.Endpoints;
import io.holdfast.protocol.Answers;
import io.holdfast.protocol.dtm.DtmBody;
import io.holdfast.protocol.dtm.DtmProblem;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * Records the outcomes of transactions that finished on dtm, so that a retry of their gids does not run again. Each becomes a finished
 * transaction without branches, in one log entry. Thread-safe.
 */
final class DtmOutcomes {

    private static final int MAX_TRANSACTIONS = 1_000;
    private static final int MAX_TIME_CHARS = 64;
    private static final Callback NO_CALLBACK = new Callback("", 1);

    private enum Effect {
        COPIED,
        COPIED_BEFORE,
        /** The transaction was taken over, or has failed here too. */
        KEPT,
        /** The gid belongs to another transaction. */
        CONFLICT
    }

    private final Retention retention;
    private final DtmGidCase gids;

    DtmOutcomes(Retention retention, DtmGidCase gids) {
        this.gids = gids;
        this.retention = retention;
    }

    CompletableFuture<ObjectNode> record(Endpoints.Request request) throws DtmProblem {
        DtmBody body = DtmBody.parse(request.body());
        boolean isDryRun = body.flag("dry_run");
        DtmImport.requireSupported(request.coordinator());
        List<Command.Begin> begins = new ArrayList<>();
        for (JsonNode node : body.list("transactions", MAX_TRANSACTIONS)) {
            DtmBody finished = new DtmBody("transactions.", node);
            Decision decision = DtmStep.succeeded(finished, "transactions.status") ? Decision.CONFIRM : Decision.CANCEL;
            // No client can begin an invalid gid here.
            if (Ids.gidProblem(gid(finished)).isEmpty()
                    && finished.count("age_seconds", Integer.MAX_VALUE) * 1_000L < windowMillis(decision)) {
                begins.add(begin(finished, decision));
            }
        }
        List<CompletableFuture<Effect>> effects = begins.stream().map(begin -> record(request, begin, isDryRun))
                .toList();
        return CompletableFuture.allOf(effects.toArray(CompletableFuture[]::new)).thenApplyAsync(done -> {
            ObjectNode response = Answers.object().put("retention_millis", windowMillis(Decision.CONFIRM)).put("copied",
                    effects.stream().filter(effect -> effect.join() == Effect.COPIED).count());
            ArrayNode kept = response.putArray("kept");
            ArrayNode conflicts = response.putArray("conflicts");
            for (int i = 0; i < begins.size(); i++) {
                Effect effect = effects.get(i).join();
                if (effect == Effect.KEPT || effect == Effect.CONFLICT) {
                    (effect == Effect.KEPT ? kept : conflicts).add(begins.get(i).gid());
                }
            }
            return response;
        }, request.readers());
    }

    /** dtm reports a transaction that was taken over as failed. That must not replace its true outcome after the latter has expired. */
    private long windowMillis(Decision decision) {
        long confirmed = orForever(retention.confirmedMillis());
        return decision == Decision.CONFIRM ? confirmed : Math.min(confirmed, orForever(retention.cancelledMillis()));
    }

    private static long orForever(long retentionMillis) {
        return retentionMillis == 0 ? Long.MAX_VALUE : retentionMillis;
    }

    /** Queries first, because a begin of an open TCC or workflow would count as a rerun. */
    private CompletableFuture<Effect> record(Endpoints.Request request, Command.Begin begin, boolean isDryRun) {
        return DtmStored.find(request.coordinator(), begin.gid()).thenComposeAsync(known -> {
            if (known != null || isDryRun) {
                return completedFuture(known == null ? Effect.COPIED : existing(known, begin));
            }
            return gids.begin(request.coordinator(), request.readers(), begin)
                    .thenCompose(reply -> switch (reply.ofTransaction()) {
                        case Reply.Done done ->
                            completedFuture(
                                    done.changed() ? Effect.COPIED : existing(done.transaction(), begin));
                        // Another spelling of the gid is in use.
                        case Reply.Refused refused when refused.code() == ErrorCode.INVALID ->
                            completedFuture(Effect.CONFLICT);
                        case Reply.Refused refused ->
                            CompletableFuture.failedFuture(new DtmProblem(refused.code(), refused.message(), null));
                    });
        }, request.readers());
    }

    private static Effect existing(Transaction stored, Command.Begin copy) {
        boolean hasFailed = Objects.requireNonNull(copy.imported()).decision() == Decision.CANCEL;
        boolean hasFailedHere = stored.state().decision() == Decision.CANCEL;
        Attributes attributes = stored.terms().attributes();
        if (attributes.label(DtmStored.COPIED).isEmpty()) {
            return hasFailed && (hasFailedHere || !attributes.label(DtmImportCommand.ORIGIN).isEmpty())
                    ? Effect.KEPT
                    : Effect.CONFLICT;
        }
        return hasFailed == hasFailedHere && stored.terms().kindTerms().equals(copy.kindTerms())
                && attributes.label(DtmStored.COPIED).equals(copy.attributes().label(DtmStored.COPIED))
                        ? Effect.COPIED_BEFORE
                        : Effect.CONFLICT;
    }

    private static Command.Begin begin(DtmBody finished, Decision decision) throws DtmProblem {
        String name = finished.anyText("trans_type");
        TransType type = TransType.parse(name);
        String begun = finished.anyText("create_time").isEmpty()
                ? "unknown"
                : finished.text("create_time", MAX_TIME_CHARS);
        Attributes plain = new Attributes(Attributes.DTM_PREFIX + DtmRequest.HTTP, "", "",
                type == TransType.WORKFLOW ? workflowInput(finished) : "", List.of(), false,
                List.of(new Attributes.Label(DtmStored.COPIED, begun)));
        Command.Begin begin = switch (type) {
            case SAGA -> begin(finished, Mode.SAGA, plain);
            case TCC -> begin(finished, Mode.TCC, plain);
            case XA -> begin(finished, Mode.TCC, plain.over(Attributes.XA)).as(KindTerms.XA);
            case MSG -> begin(finished, Mode.TCC, plain.over(Attributes.MESSAGE))
                    .as(new KindTerms.Message(NO_CALLBACK, 0, 0, 0));
            case WORKFLOW -> begin(finished, Mode.TCC, plain.over(Attributes.WORKFLOW))
                    .as(new KindTerms.Workflow(NO_CALLBACK, finished.anyText("result")));
            case null -> throw DtmProblem.field("transactions.trans_type", name, "saga, tcc, xa, msg, workflow");
        };
        String reason = finished.anyText("rollback_reason");
        // A Saga without actions is confirmed at once.
        return begin
                .continuing(new Imported(0, begin.mode() == Mode.SAGA && decision == Decision.CONFIRM ? null : decision,
                        reason.isEmpty() ? "failed on dtm" : Text.clip(reason), 0, List.of()));
    }

    private static Command.Begin begin(DtmBody finished, Mode mode, Attributes attributes) throws DtmProblem {
        return new Command.Begin(gid(finished), mode, 0, CallPolicy.NATIVE, SagaOrder.SEQUENTIAL, attributes,
                List.of());
    }

    /** Empty if dtm no longer has it: Redis and BoltDB drop it at the end, and SQL may have truncated it. */
    private static String workflowInput(DtmBody finished) {
        try {
            String customData = finished.text("custom_data", DtmOptions.MAX_CUSTOM_DATA_CHARS);
            DtmWorkflowInput.of(customData);
            return customData;
        } catch (DtmProblem e) {
            return "";
        }
    }

    /** Clients have to remove the surrounding spaces that dtm accepts, so a retry arrives without them. */
    private static String gid(DtmBody finished) throws DtmProblem {
        return finished.anyText("gid").strip();
    }
}
