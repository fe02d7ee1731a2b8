package io.holdfast.dtm;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.QueryParams;
import io.holdfast.api.Mode;
import io.holdfast.api.State;
import io.holdfast.api.TransactionKind;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.Coordinator.ListQuery;
import io.holdfast.engine.Coordinator.Page;
import io.holdfast.protocol.Answers;
import io.holdfast.protocol.dtm.DtmIds;
import io.holdfast.protocol.dtm.DtmProblem;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The queries of the wire. Answers are built on an executor: the engine completes its futures on the thread of the core, which must not be
 * delayed. Answers are bounded, because the stored data is not.
 */
final class DtmQueries {

    private static final int DEFAULT_LIMIT = 100;
    private static final int MAX_LIMIT = 10_000;

    private DtmQueries() {
    }

    static CompletableFuture<AggregatedHttpResponse> query(Coordinator coordinator, DtmGidCase gids,
            QueryParams parameters,
            Executor executor) {
        String gid = DtmIds.stripped(parameters.get("gid", ""));
        if (gid.isEmpty()) {
            return CompletableFuture.completedFuture(DtmHttp.response(DtmAnswers.error("no gid specified")));
        }
        return gids.find(coordinator, executor, gid).thenApplyAsync(view -> {
            ObjectNode body = Answers.object();
            body.set("transaction", view == null ? null : DtmTransactionJson.of(view));
            body.set("branches", view == null ? Answers.JSON.createArrayNode() : DtmBranchJson.rows(view));
            return DtmHttp.ok(body);
        }, executor);
    }

    static CompletableFuture<AggregatedHttpResponse> all(Coordinator coordinator, QueryParams parameters,
            Executor executor) throws DtmProblem {
        String gid = DtmIds.stripped(parameters.get("gid", ""));
        if (!gid.isEmpty()) {
            return coordinator.find(gid).thenApplyAsync(
                    view -> view == null
                            ? page(null, List.of(), "")
                            : page(List.of(view.transaction()), List.of(view.ordinal()), ""),
                    executor);
        }
        return new DtmListing(coordinator, listQuery(parameters), executor).page().thenApplyAsync(DtmQueries::page,
                executor)
                .exceptionallyCompose(failure -> CompletableFuture
                        .failedFuture(failure.getCause() instanceof Coordinator.InvalidCursor invalid
                                ? DtmProblem.field("position", invalid.cursor(),
                                        "the next_position of the previous page")
                                : failure));
    }

    private static ListQuery listQuery(QueryParams parameters) throws DtmProblem {
        String status = parameters.get("status", "");
        List<State> states = status.isEmpty() ? List.of() : DtmStatus.states(status);
        if (states.isEmpty() && !status.isEmpty()) {
            throw DtmProblem.field("status", status, "prepared, submitted, aborting, succeed, failed");
        }
        TransactionKind kind = kind(parameters.get("transType", ""));
        boolean isSaga = kind == TransactionKind.SAGA;
        return new ListQuery(states, kind == null ? null : isSaga ? Mode.SAGA : Mode.TCC, "",
                number(parameters, "createTimeStart", 0, 0, Long.MAX_VALUE),
                number(parameters, "createTimeEnd", 0, 0, Long.MAX_VALUE), null, null, parameters.get("position", ""),
                limit(parameters), true, isSaga ? null : kind);
    }

    /** In dtm, 0 or less means no limit. Such a request, or one above the maximum, gets a full page. */
    static int limit(QueryParams parameters) throws DtmProblem {
        long limit = number(parameters, "limit", DEFAULT_LIMIT, Long.MIN_VALUE, Long.MAX_VALUE);
        return limit <= 0 || limit > MAX_LIMIT ? MAX_LIMIT : (int) limit;
    }

    private static @Nullable TransactionKind kind(String transType) throws DtmProblem {
        return switch (transType) {
            case "" -> null;
            case "tcc" -> TransactionKind.TCC;
            case "saga" -> TransactionKind.SAGA;
            case "msg" -> TransactionKind.MESSAGE;
            case "xa" -> TransactionKind.XA;
            case "workflow" -> TransactionKind.WORKFLOW;
            default -> throw DtmProblem.field("transType", transType, "tcc, saga, msg, xa, workflow");
        };
    }

    static long number(QueryParams parameters, String name, long defaultValue, long least, long most)
            throws DtmProblem {
        String text = parameters.get(name, "");
        if (text.isEmpty()) {
            return defaultValue;
        }
        try {
            long number = Long.parseLong(text);
            if (number >= least && number <= most) {
                return number;
            }
        } catch (NumberFormatException e) {
            // Reported below, like a number out of range.
        }
        throw DtmProblem.field(name, text,
                least == Long.MIN_VALUE ? "a whole number" : "a whole number from " + least + " to " + most);
    }

    private static AggregatedHttpResponse page(Page page) {
        return page(page.transactions(), page.ordinals(), page.nextCursor());
    }

    private static AggregatedHttpResponse page(@Nullable List<Transaction> transactions, List<Long> ordinals,
            String next) {
        ObjectNode body = Answers.object();
        if (transactions == null) {
            body.putNull("transactions");
        } else {
            ArrayNode list = body.putArray("transactions");
            for (int i = 0; i < transactions.size(); i++) {
                list.add(DtmTransactionJson.of(transactions.get(i), ordinals.get(i), List.of()));
            }
        }
        return DtmHttp.ok(body.put("next_position", next));
    }
}
