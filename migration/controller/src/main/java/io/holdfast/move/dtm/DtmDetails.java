package io.holdfast.move.dtm;

import com.fasterxml.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** The response to dtm's {@code query}. For an unknown gid all fields of the transaction are empty. */
public record DtmDetails(DtmTransaction transaction, List<Branch> branches) {

    /** One operation of a branch. */
    @JsonNaming(SnakeCaseStrategy.class)
    public record Branch(String branchId, String op, String status, String url, String createTime) {}

    public DtmDetails {
        transaction = Objects.requireNonNullElse(transaction, DtmTransaction.UNKNOWN);
    }

    /** Returns every address that the engine may call: those of the branches, and the callback. */
    public List<String> addresses() {
        return Stream.concat(branches.stream().map(Branch::url), Stream.of(transaction.queryPrepared()))
                .filter(url -> !url.isEmpty()).distinct().toList();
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
