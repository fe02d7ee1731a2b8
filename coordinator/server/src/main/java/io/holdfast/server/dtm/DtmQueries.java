package io.holdfast.server.dtm;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.QueryParams;
import io.holdfast.api.Mode;
import io.holdfast.api.State;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.Coordinator.ListQuery;
import io.holdfast.engine.Coordinator.Page;
import io.holdfast.server.http.Answers;
import java.util.ArrayList;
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
    private static final int MAX_LIMIT = 1_000;
    /** Limits the URLs, custom data and headers in one page; writing it takes several times as much memory. */
    private static final int MAX_PAGE_CHARS = 4 << 20;

    private DtmQueries() {
    }

    static CompletableFuture<AggregatedHttpResponse> query(Coordinator coordinator, QueryParams parameters,
            Executor executor) {
        String gid = DtmIds.stripped(parameters.get("gid", ""));
        if (gid.isEmpty()) {
            return CompletableFuture.completedFuture(DtmAnswers.error("no gid specified"));
        }
        return coordinator.find(gid).thenApplyAsync(view -> {
            ObjectNode body = Answers.object();
            body.set("transaction", view == null ? null : DtmTransactionJson.of(view));
            body.set("branches", view == null ? Answers.JSON.createArrayNode() : DtmBranchJson.rows(view));
            return DtmAnswers.ok(body);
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
        return list(coordinator, listQuery(parameters), parameters.get("transType", ""), executor);
    }

    /** Asks again for a shorter page if this one is too large, so that the cursor matches the shown transactions. */
    private static CompletableFuture<AggregatedHttpResponse> list(Coordinator coordinator, ListQuery query,
            String transType, Executor executor) {
        return coordinator.list(query).thenComposeAsync(page -> {
            int fitting = fitting(page.transactions());
            return fitting == page.transactions().size()
                    ? CompletableFuture.completedFuture(page(ofType(page, transType)))
                    : list(coordinator, new ListQuery(query.states(), query.mode(), query.businessKey(),
                            query.createdFromWallMillis(), query.createdToWallMillis(), null, null, query.cursor(),
                            fitting,
                            true), transType, executor);
        }, executor);
    }

    /** The core has messages, workflows, XA and TCC in one mode, so a page of one type may be short. */
    private static Page ofType(Page page, String transType) {
        if (transType.isEmpty()) {
            return page;
        }
        List<Transaction> transactions = new ArrayList<>();
        List<Long> ordinals = new ArrayList<>();
        for (int i = 0; i < page.transactions().size(); i++) {
            if (DtmTransactionJson.transType(page.transactions().get(i)).equals(transType)) {
                transactions.add(page.transactions().get(i));
                ordinals.add(page.ordinals().get(i));
            }
        }
        return new Page(transactions, page.nextCursor(), List.of(), ordinals);
    }

    /** How many transactions fit into one page: at least one. */
    private static int fitting(List<Transaction> transactions) {
        long chars = 0;
        for (int i = 0; i < transactions.size(); i++) {
            chars += DtmTransactionJson.chars(transactions.get(i));
            if (chars > MAX_PAGE_CHARS && i > 0) {
                return i;
            }
        }
        return transactions.size();
    }

    private static ListQuery listQuery(QueryParams parameters) throws DtmProblem {
        String status = parameters.get("status", "");
        List<State> states = status.isEmpty() ? List.of() : DtmStatus.states(status);
        if (states.isEmpty() && !status.isEmpty()) {
            throw DtmProblem.field("status", status, "prepared, submitted, aborting, succeed, failed");
        }
        return new ListQuery(states, mode(parameters.get("transType", "")), "",
                number(parameters, "createTimeStart", 0, 0, Long.MAX_VALUE),
                number(parameters, "createTimeEnd", 0, 0, Long.MAX_VALUE), null, null, parameters.get("position", ""),
                limit(parameters), true);
    }

    static int limit(QueryParams parameters) throws DtmProblem {
        return (int) number(parameters, "limit", DEFAULT_LIMIT, 1, MAX_LIMIT);
    }

    private static @Nullable Mode mode(String transType) throws DtmProblem {
        return switch (transType) {
            case "" -> null;
            case "tcc", "msg", "xa", "workflow" -> Mode.TCC;
            case "saga" -> Mode.SAGA;
            default -> throw DtmProblem.field("transType", transType, "tcc, saga, msg, xa, workflow");
        };
    }

    private static long number(QueryParams parameters, String name, long defaultValue, long least, long most)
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
        throw DtmProblem.field(name, text, "a whole number from " + least + " to " + most);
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
        return DtmAnswers.ok(body.put("next_position", next));
    }
}
