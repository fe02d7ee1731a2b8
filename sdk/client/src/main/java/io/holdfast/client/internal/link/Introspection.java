package io.holdfast.client.internal.link;

import io.holdfast.fence.internal.workflow.StepPage;
import java.util.List;
import java.util.Optional;

/** Provides the coordinator with diagnostics of this process. Read-only and thread-safe. */
public interface Introspection {

    /** @param hash equal for declarations with the same operations and payload structure */
    record ContractSummary(String name, String hash, boolean isDeprecated) {}

    /**
     * @param evictionPolicy empty if the fence has none, or it is unknown
     * @param calls the branches that its operations have called
     */
    record BranchSummary(ContractSummary contract, String fenceKind, String evictionPolicy, List<String> calls) {}

    /** The branches that this process implements. */
    List<BranchSummary> implemented();

    /** The branches that this process has called. */
    List<ContractSummary> called();

    /**
     * Reads the steps of a workflow. Blocks.
     *
     * @param action identifies the workflow and its database; it is not run
     * @return empty if the database has no record of the workflow
     */
    Optional<StepPage> describe(BranchRequest action, StepPage.Query query) throws Exception;
}
