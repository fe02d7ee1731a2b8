package io.holdfast.client.internal.plan;

import io.holdfast.api.Operation;
import io.holdfast.api.internal.BranchAddress;
import io.holdfast.client.internal.link.NewBranch;
import io.holdfast.client.internal.participant.ClientIntrospection;
import io.holdfast.client.internal.tenant.Tenants;
import io.holdfast.client.internal.thread.BranchTenant;
import io.holdfast.client.internal.transaction.ClientContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;

/** The actions that the coordinator runs one stage after the other. */
public final class Steps {

    private Steps() {
    }

    /** @throws IllegalArgumentException if the coordinator cannot run this call as an action */
    public static void check(Capture.Call call, String what) {
        String method = call.method().getName();
        if (!call.contract().isSaga()) {
            throw new IllegalArgumentException(
                    "[holdfast K03] " + method + " is a Try, but " + what + " accepts only actions. Use"
                            + " holdfast.tcc()");
        }
        if (!call.method().equals(call.contract().method(Operation.ACTION))) {
            throw new IllegalArgumentException(
                    "[holdfast K01] " + method + " is called by the coordinator. Remove the call");
        }
    }

    /**
     * The branches in the order of their stages.
     *
     * @param first ids of branches that come before all of them
     * @throws IllegalStateException if there are none
     */
    public static List<NewBranch> of(ClientContext client, String gid, List<List<Capture.Call>> stages,
            List<String> first) {
        Tenants tenants = client.tenants();
        String ofTransaction = BranchTenant.ofGid(gid);
        // A message starts with its commit check. Its sender does not wait for the receivers, so it does not depend on them.
        String caller = first.isEmpty() ? ClientIntrospection.currentBranch() : null;
        stages.forEach(stage -> stage
                .forEach(call -> client.participants().introspection().recordCall(call.contract(), caller)));
        return of(stages, first, (call, id) -> Selection.planning(client, call, stages,
                () -> new Place(tenants.branchId(id, ofTransaction), client.participants().address(call.contract()))));
    }

    /** The timeout of the coordinator's calls to these actions and their compensations. */
    public static Duration callTimeout(ClientContext client, List<List<Capture.Call>> stages) {
        return client.settings().timeouts().ofSaga(stages.stream().flatMap(List::stream).map(Capture.Call::contract));
    }

    /** The id and the address of a branch. */
    record Place(String branchId, String address) {}

    /** As {@link #of(ClientContext, String, List, List)}. The function takes a call and its plain id. */
    static List<NewBranch> of(List<List<Capture.Call>> stages, List<String> first,
            BiFunction<Capture.Call, String, Place> places) {
        List<NewBranch> branches = new ArrayList<>();
        Map<String, Integer> numbers = new HashMap<>();
        List<String> before = first;
        for (List<Capture.Call> stage : stages) {
            List<String> here = new ArrayList<>();
            for (Capture.Call call : stage) {
                String name = call.contract().name();
                Place place = places.apply(call, name + "." + numbers.merge(name, 1, Integer::sum));
                branches.add(new NewBranch(place.branchId(), place.address(), call.payload().json(), before));
                here.add(place.branchId());
            }
            before = here;
        }
        if (branches.isEmpty()) {
            throw new IllegalStateException("this Saga has no steps. Add one: then(flight::book, seats)");
        }
        return branches;
    }

    /** The step with an address that matches a registered one whatever its origin is. */
    public static NewBranch fromAnyOrigin(NewBranch step) {
        BranchAddress address = BranchAddress.tryParse(step.address());
        return address == null
                ? step
                : new NewBranch(step.branchId(), address.withOrigin("").toString(), step.payload(), step.after(),
                        step.role());
    }
}
