package io.holdfast.client.internal.plan;

import io.holdfast.client.internal.link.NewBranch;
import io.holdfast.client.internal.participant.Listener;
import io.holdfast.client.internal.payload.Payloads;
import io.holdfast.client.internal.tenant.Tenants;
import io.holdfast.client.internal.thread.BranchTenant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The outcome listener of a plan, and the business key for it. */
public record Listening(Listener listener, String key) {

    /**
     * Encloses the actions of a Saga in two branches: one that is compensated after all of them, and one that runs after all of them.
     *
     * @param first the ids of the branches that come before
     */
    List<NewBranch> around(List<NewBranch> actions, List<String> first, String gid, Tenants tenants) {
        String id = Listener.ID_PREFIX + listener.branch();
        String tenant = BranchTenant.ofGid(gid);
        String address = listener.address();
        byte[] payload = Payloads.write(key);
        NewBranch cancelled = new NewBranch(tenants.branchId(id + Listener.AFTER_COMPENSATION, tenant), address,
                payload, first, NewBranch.Role.AFTER_COMPENSATION);
        List<NewBranch> all = new ArrayList<>(List.of(cancelled));
        actions.forEach(
                action -> all.add(action.after().equals(first) ? action.after(List.of(cancelled.branchId())) : action));
        all.add(new NewBranch(tenants.branchId(id, tenant), address, payload,
                Stream.concat(first.stream(), all.stream().map(NewBranch::branchId)).toList(),
                NewBranch.Role.AFTER_SUCCESS));
        return all;
    }
}
