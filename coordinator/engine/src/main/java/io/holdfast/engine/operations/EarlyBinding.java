package io.holdfast.engine.operations;

import io.holdfast.api.Mode;
import io.holdfast.api.internal.BranchAddress;
import io.holdfast.core.BranchSpec;
import io.holdfast.core.Command;
import io.holdfast.core.SagaOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BinaryOperator;
import java.util.function.IntPredicate;

/**
 * Adds the fence to a branch at its registration if only one database offers it, which saves the log write of {@link Command.Bind}. Only
 * branches that run at once are bound this way: the database may be gone by the time a later step of a Saga starts.
 */
public final class EarlyBinding {

    /** Leaves all addresses as they are; participants bind their branches when they are first called. */
    public static final EarlyBinding NONE = new EarlyBinding((gid, name) -> "");

    private final BinaryOperator<String> onlyFence;

    /** @param onlyFence takes a gid and a branch name, and returns the fence that all eligible instances share, or the empty string */
    public EarlyBinding(BinaryOperator<String> onlyFence) {
        this.onlyFence = onlyFence;
    }

    Command.Begin apply(Command.Begin begin) {
        return new Command.Begin(begin.gid(), begin.mode(), begin.deadlineMillis(), begin.policy(), begin.order(),
                begin.attributes(),
                bound(begin.gid(), begin.branches(),
                        index -> begin.mode() == Mode.TCC || startsAtOnce(begin.order(), index)),
                begin.lookedAt(), begin.kindTerms());
    }

    Command.Register apply(Command.Register register) {
        return new Command.Register(register.gid(), bound(register.gid(), register.branches(), index -> true),
                register.joined(),
                register.tried(), register.kind());
    }

    private static boolean startsAtOnce(SagaOrder order, int index) {
        return order.concurrent()
                ? index >= order.predecessors().size() || order.predecessors().get(index).isEmpty()
                : index == 0;
    }

    private List<BranchSpec> bound(String gid, List<BranchSpec> specs, IntPredicate runsAtOnce) {
        List<BranchSpec> bound = new ArrayList<>(specs.size());
        for (int i = 0; i < specs.size(); i++) {
            bound.add(runsAtOnce.test(i) ? bound(gid, specs.get(i)) : specs.get(i));
        }
        return bound;
    }

    private BranchSpec bound(String gid, BranchSpec spec) {
        BranchAddress address = BranchAddress.tryParse(spec.forwardUrl());
        if (address == null || !address.fence().isEmpty() || !spec.backwardUrl().equals(spec.forwardUrl())) {
            return spec;
        }
        String url = address.withFence(onlyFence.apply(gid, address.name())).toString();
        return new BranchSpec(spec.branchId(), url, url, spec.payload());
    }
}
