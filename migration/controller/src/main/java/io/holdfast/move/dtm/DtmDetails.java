package io.holdfast.move.dtm;

import com.fasterxml.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** The response to dtm's {@code query}. For an unknown gid all fields of the transaction are empty. */
public record DtmDetails(DtmTransaction transaction, List<Branch> branches) {

    private static final String TOPIC = "topic://";

    /** One operation of a branch. */
    @JsonNaming(SnakeCaseStrategy.class)
    public record Branch(String branchId, String op, String status, String url, String createTime) {}

    public DtmDetails {
        transaction = Objects.requireNonNullElse(transaction, DtmTransaction.UNKNOWN);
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

    /** Returns the paths of the forward steps, or the name of a workflow. */
    public List<String> paths() {
        return Flows.steps(this);
    }

    /** Returns the first path, which identifies the business flow; empty if there is none. */
    public String flow() {
        return paths().stream().findFirst().orElse("");
    }

}
