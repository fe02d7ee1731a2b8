package io.holdfast.engine.operations;

import io.holdfast.api.internal.BranchAddress;
import io.holdfast.core.BranchSpec;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Decides whether the coordinator is able and allowed to call the participants of new branches. */
public interface AddressCheck {

    /** Accepts every well-formed address, for a coordinator without an allow-list. */
    AddressCheck SYNTAX_ONLY = (gid, branches) -> {
        for (BranchSpec branch : branches) {
            requireWellFormed(branch.forwardUrl());
            requireWellFormed(branch.backwardUrl());
        }
        return CompletableFuture.allOf();
    };

    /** Throws {@link ApiProblem} unless the address is empty, a branch address or a participant URL. */
    static void requireWellFormed(String address) {
        if (BranchAddress.hasScheme(address)) {
            if (BranchAddress.tryParse(address) == null) {
                throw ApiProblem.field("address", ApiProblem.shown(address), BranchAddress.SYNTAX);
            }
        } else if (!address.isEmpty()) {
            ParsedUrl unused = ParsedUrl.parse(address);
        }
    }

    /** Rejects an address with an {@link ApiProblem}, either thrown or in the returned future. Must not block. */
    CompletableFuture<Void> check(String gid, List<BranchSpec> branches);
}
