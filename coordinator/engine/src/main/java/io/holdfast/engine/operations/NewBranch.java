package io.holdfast.engine.operations;

import io.holdfast.core.Branch;
import io.holdfast.core.BranchSpec;
import io.holdfast.core.Payload;
import io.holdfast.core.Transaction;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A branch of a request.
 *
 * @param forwardUrl  Confirm or action; empty for nothing to call
 * @param backwardUrl Cancel or compensation; empty for nothing to call
 * @param after       the branches whose actions must be done first
 */
public record NewBranch(String branchId, String forwardUrl, String backwardUrl, Payload payload, List<String> after) {

    /** Converts branches for the core; the addresses are checked elsewhere. */
    static List<BranchSpec> specs(List<NewBranch> branches) {
        List<BranchSpec> specs = new ArrayList<>(branches.size());
        Set<String> ids = HashSet.newHashSet(branches.size());
        for (int i = 0; i < branches.size(); i++) {
            NewBranch branch = branches.get(i);
            String where = "branches[" + i + "].";
            Bounds.newId(where + "branchId", branch.branchId);
            if (!ids.add(branch.branchId)) {
                throw ApiProblem.field(where + "branchId", ApiProblem.shown(branch.branchId),
                        "an id that is unique within the request");
            }
            if (branch.payload.sizeBytes() > Bounds.MAX_PAYLOAD_BYTES) {
                throw ApiProblem.tooLarge(where + "payload", branch.payload.sizeBytes() + " bytes",
                        "at most " + Bounds.MAX_PAYLOAD_BYTES + " bytes");
            }
            specs.add(new BranchSpec(branch.branchId, branch.forwardUrl, branch.backwardUrl, branch.payload));
        }
        return specs;
    }

    /** The first of these branches that the transaction lacks, or has with other contents; null if all are equal. */
    static @Nullable BranchSpec otherThanIn(Transaction transaction, List<BranchSpec> specs) {
        for (BranchSpec spec : specs) {
            if (transaction.branches().stream().noneMatch((Branch branch) -> branch.sameAs(spec))) {
                return spec;
            }
        }
        return null;
    }
}
