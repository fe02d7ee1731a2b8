package io.holdfast.delivery.worker;

import io.holdfast.api.internal.BranchAddress;
import io.holdfast.api.internal.TenantNames;
import io.holdfast.engine.Participants.Call;

/**
 * Keeps the calls of declared tenants from shared instances that do not name the parent of a nested transaction. If the branches of two
 * tenants chose the same gid there, the second transaction would be mistaken for a retry of the first.
 */
final class OutdatedClients {

    private OutdatedClients() {
    }

    /** Returns the instances that can run the call safely. */
    static BranchOffers exclude(BranchOffers offers, Call call, StreamPolicy policy) {
        // A commit check runs no application code, and a tenant's token cannot begin a gid outside its tenant.
        return !hasTenant(call, policy) || offers.name().equals(BranchAddress.COMMIT_CHECK)
                ? offers
                : new BranchOffers(offers.name(), offers.instances().stream()
                        .filter(one -> one.sendsParent() || one.principal().tenant() != null).toList());
    }

    static boolean hasTenant(Call call, StreamPolicy policy) {
        String switched = TenantNames.ofBranchId(call.branchId());
        return policy.hasTenant(call.gid()) || switched != null && policy.hasTenant(TenantNames.prefix(switched));
    }

    static String refusal(BranchOffers offers) {
        return "branch " + offers.name() + " cannot run for a declared tenant: upgrade the Holdfast client of "
                + offers.describe() + ", which is too old to keep the nested transactions of tenants apart";
    }
}
