package io.holdfast.router.internal.dtm;

import io.holdfast.router.internal.json.Json;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The response to dtm's {@code query}. For an unknown gid all fields of the transaction are empty. */
public record DtmDetails(DtmTransaction transaction, List<Branch> branches) {

    private static final String TOPIC = "topic://";

    /** One operation of a branch. */
    public record Branch(String branchId, String op, String status, String url, String createTime) {}

    /** Reads a response. */
    public static DtmDetails of(Map<String, Object> json) {
        return new DtmDetails(DtmTransaction.of(Json.object(json.get("transaction"))),
                Json.objects(json.get("branches")).stream()
                        .map(row -> new Branch(Json.text(row, "branch_id"), Json.text(row, "op"),
                                Json.text(row, "status"), Json.text(row, "url"), Json.text(row, "create_time")))
                        .toList());
    }

    /** Returns every address that the engine may call: those of the branches, and the callback. */
    public List<String> addresses() {
        Stream<String> ofSteps = transaction.steps().stream()
                .flatMap(step -> Stream.of(step.action(), step.compensate())).filter(url -> !url.startsWith(TOPIC));
        return Stream.of(branches.stream().map(Branch::url), ofSteps, Stream.of(transaction.queryPrepared()))
                .flatMap(urls -> urls)
                .filter(url -> !url.isEmpty()).distinct().toList();
    }

    /** Returns whether the steps of a Saga or message prove that no branch is missing. */
    boolean hasAllSteps() {
        List<DtmTransaction.SagaStep> steps = transaction.steps();
        return !steps.isEmpty() && steps.stream().noneMatch(step -> step.action().startsWith(TOPIC))
                && branches.stream().filter(branch -> branch.op().equals("action")).count() == steps.size();
    }

    /** Returns whether the engine has the transaction. */
    public boolean isKnown() {
        return !transaction.gid().isEmpty();
    }
}
