package io.holdfast.admission.tenant;

import io.holdfast.api.internal.TenantNames;
import io.holdfast.core.Branch;
import io.holdfast.core.BranchSpec;
import io.holdfast.core.Transaction;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/** Finds the declared tenants, other than that of the gid, as which the branches of a transaction run. */
public final class SwitchedTenants {

    private SwitchedTenants() {
    }

    public static Set<String> of(Transaction transaction, Set<String> declared) {
        return of(transaction.gid(), transaction.branches(), Branch::branchId, declared);
    }

    public static Set<String> of(String gid, List<BranchSpec> branches, Set<String> declared) {
        return of(gid, branches, BranchSpec::branchId, declared);
    }

    private static <B> Set<String> of(String gid, List<B> branches, Function<B, String> id, Set<String> declared) {
        if (declared.isEmpty()) {
            return Set.of();
        }
        Set<String> found = null;
        for (B branch : branches) {
            String tenant = TenantNames.ofBranchId(id.apply(branch));
            if (tenant != null && declared.contains(tenant) && !TenantNames.owns(tenant, gid)) {
                found = found == null ? new HashSet<>() : found;
                found.add(tenant);
            }
        }
        return found == null ? Set.of() : found;
    }
}
