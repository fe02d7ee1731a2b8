package io.holdfast.ingress.rest;

import io.holdfast.api.ErrorCode;
import io.holdfast.core.Branch;
import io.holdfast.core.Transaction;
import io.holdfast.engine.operations.ApiProblem;
import java.util.HashSet;
import java.util.Set;
/** The branch that a path names. Like a {@link NamedGid}, its id can be moved to the query. */
final class NamedBranch {

    private static final String BRANCH_ID = "branchId";

    private NamedBranch() {
    }

    /** @param others the endpoint's own parameters */
    static QueryFields query(RestRequest request, String... others) {
        Set<String> known = new HashSet<>(Set.of(others));
        if (request.path(BRANCH_ID).equals(NamedGid.IN_THE_QUERY)) {
            known.add(BRANCH_ID);
        }
        return request.query(known, Set.of());
    }

    static String id(RestRequest request, QueryFields query) {
        String inQuery = query.text(BRANCH_ID);
        return inQuery.isEmpty() ? request.path(BRANCH_ID) : inQuery;
    }

    static int indexOf(Transaction transaction, String branchId) {
        Branch branch = transaction.branch(branchId);
        if (branch == null) {
            throw new ApiProblem(ErrorCode.NOT_FOUND,
                    "transaction " + transaction.gid() + " has no branch " + ApiProblem.shown(branchId), null, null);
        }
        return transaction.branches().indexOf(branch);
    }
}
