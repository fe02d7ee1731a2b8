package io.holdfast.dtm.query;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import io.holdfast.api.Mode;
import io.holdfast.api.State;
import io.holdfast.api.TransactionKind;
import io.holdfast.core.Transaction;
import io.holdfast.dtm.format.DtmAnswers;
import io.holdfast.dtm.format.DtmBranchJson;
import io.holdfast.dtm.format.DtmHttp;
import io.holdfast.dtm.format.DtmStatus;
import io.holdfast.dtm.format.DtmTransactionJson;
import io.holdfast.dtm.format.TransType;
import io.holdfast.dtm.store.DtmGidCase;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.Coordinator.ListQuery;
import io.holdfast.engine.Coordinator.Page;
import io.holdfast.protocol.Answers;
import io.holdfast.protocol.dtm.DtmIds;
import io.holdfast.protocol.dtm.DtmProblem;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The queries {@code query} and {@code all}. Responses are bounded, because the stored data is not. */
public final class DtmQueries {

    private DtmQueries() {
    }

    public static CompletableFuture<AggregatedHttpResponse> query(DtmQuery query, DtmGidCase gids) {
        String gid = DtmIds.stripped(query.text("gid"));
        if (gid.isEmpty()) {
            return completedFuture(DtmHttp.response(DtmAnswers.error("no gid specified")));
        }
        return gids.find(query.coordinator(), query.executor(), gid).thenApplyAsync(view -> {
            ObjectNode body = Answers.object();
            body.set("transaction", view == null ? null : DtmTransactionJson.of(view));
            body.set("branches", view == null ? Answers.JSON.createArrayNode() : DtmBranchJson.rows(view));
            return DtmHttp.ok(body);
        }, query.executor());
    }

    public static CompletableFuture<AggregatedHttpResponse> all(DtmQuery query) throws DtmProblem {
        String gid = DtmIds.stripped(query.text("gid"));
        if (!gid.isEmpty()) {
            return query.coordinator().find(gid).thenApplyAsync(
                    view -> view == null
                            ? page(null, List.of(), "")
                            : page(List.of(view.transaction()), List.of(view.ordinal()), ""),
                    query.executor());
        }
        return new DtmListing(query.coordinator(), listQuery(query), query.executor()).page()
                .thenApplyAsync(DtmQueries::page,
                        query.executor())
                .exceptionallyCompose(failure -> CompletableFuture
                        .failedFuture(failure.getCause() instanceof Coordinator.InvalidCursor invalid
                                ? DtmProblem.field("position", invalid.cursor(),
                                        "the next_position of the previous page")
                                : failure));
    }

    private static ListQuery listQuery(DtmQuery query) throws DtmProblem {
        String status = query.text("status");
        List<State> states = status.isEmpty() ? List.of() : DtmStatus.states(status);
        if (states.isEmpty() && !status.isEmpty()) {
            throw DtmProblem.field("status", status, "prepared, submitted, aborting, succeed, failed");
        }
        String name = query.text("transType");
        TransType type = TransType.parse(name);
        if (type == null && !name.isEmpty()) {
            throw DtmProblem.field("transType", name, "tcc, saga, msg, xa, workflow");
        }
        TransactionKind kind = type == null ? null : type.kind();
        boolean isSaga = kind == TransactionKind.SAGA;
        return new ListQuery(states, kind == null ? null : isSaga ? Mode.SAGA : Mode.TCC, "",
                query.number("createTimeStart", 0, 0, Long.MAX_VALUE),
                query.number("createTimeEnd", 0, 0, Long.MAX_VALUE), null, null, query.text("position"),
                query.limit(), true, isSaga ? null : kind);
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
