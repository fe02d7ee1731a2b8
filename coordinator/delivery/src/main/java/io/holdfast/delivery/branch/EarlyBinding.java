package io.holdfast.delivery.branch;

import io.holdfast.api.Mode;
import io.holdfast.api.internal.BranchAddress;
import io.holdfast.core.BranchSpec;
import io.holdfast.core.Command;
import io.holdfast.core.SagaOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.UnaryOperator;

/**
 * Adds the fence to a branch at its registration if only one database offers it, which saves the log write of {@link Command.Bind}. Only
 * branches that run at once are bound this way: the database may be gone by the time a later step of a Saga starts.
 */
final class EarlyBinding {

    private final UnaryOperator<String> onlyFence;

    /** @param onlyFence takes a branch name and returns the fence that all eligible instances share, or the empty string */
    EarlyBinding(UnaryOperator<String> onlyFence) {
        this.onlyFence = onlyFence;
    }

    Command.Begin apply(Command.Begin begin) {
        return new Command.Begin(begin.gid(), begin.mode(), begin.deadlineMillis(), begin.policy(), begin.order(),
                begin.attributes(),
                bound(begin.branches(),
                        index -> begin.mode() == Mode.TCC || startsAtOnce(begin.order(), index)),
                begin.lookedAt(), begin.kindTerms());
    }

    Command.Register apply(Command.Register register) {
        return new Command.Register(register.gid(), bound(register.branches(), index -> true),
                register.joined(),
                register.tried(), register.kind());
    }

    private static boolean startsAtOnce(SagaOrder order, int index) {
        return order.concurrent()
                ? index >= order.predecessors().size() || order.predecessors().get(index).isEmpty()
                : index == 0;
    }

    private List<BranchSpec> bound(List<BranchSpec> specs, IntPredicate runsAtOnce) {
        List<BranchSpec> bound = new ArrayList<>(specs.size());
        for (int i = 0; i < specs.size(); i++) {
            bound.add(runsAtOnce.test(i) ? bound(specs.get(i)) : specs.get(i));
        }
        return bound;
    }

    private BranchSpec bound(BranchSpec spec) {
        BranchAddress address = BranchAddress.tryParse(spec.forwardUrl());
        if (address == null || !address.fence().isEmpty() || !spec.backwardUrl().equals(spec.forwardUrl())) {
            return spec;
        }
        String url = address.withFence(onlyFence.apply(address.name())).toString();
        return new BranchSpec(spec.branchId(), url, url, spec.payload());
    }
}
