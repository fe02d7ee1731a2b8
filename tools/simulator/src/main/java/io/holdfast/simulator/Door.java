package io.holdfast.simulator;

import io.holdfast.engine.Participants.Call;
import java.util.HashMap;
import java.util.Map;

/**
 * Every call leaves for a participant here, whichever process makes it. During one leadership, a branch has at most one
 * call under way: from its start until it is answered or its timeout has passed, even if its process has died by then.
 * A deposed leader or a killed node may have left other calls behind; fences handle those.
 */
final class Door {

    private final Map<Branch, String> underWay = new HashMap<>();

    /** @param leading a boot number, which is different in each leadership */
    private record Branch(String leading, String gid, String branchId) {}

    /**
     * A call leaves.
     *
     * @param caller the maker of the call, as text
     * @return to run once when the call is no longer under way
     */
    Runnable leaves(Call call, String caller) {
        Branch branch = new Branch(call.epoch().substring(0, call.epoch().indexOf('.')), call.gid(), call.branchId());
        String what = call.operation() + " by " + caller;
        String other = underWay.put(branch, what);
        Violation.unless(other == null, "G5 %s/%s has two calls under way: %s and %s", call.gid(), call.branchId(),
                other, what);
        return () -> underWay.remove(branch);
    }
}
