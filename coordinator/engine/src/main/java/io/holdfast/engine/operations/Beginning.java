package io.holdfast.engine.operations;

import io.holdfast.api.Mode;
import io.holdfast.api.TransactionKind;
import io.holdfast.api.internal.BranchAddress;
import io.holdfast.core.Attributes;
import io.holdfast.core.Attributes.Header;
import io.holdfast.core.Attributes.Label;
import io.holdfast.core.CallPolicy;
import io.holdfast.core.Command;
import io.holdfast.core.KindTerms;
import io.holdfast.core.SagaOrder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A request to begin a transaction.
 *
 * @param wire           the interface of the request
 * @param gid            empty if the server shall issue one
 * @param businessKey    empty for none
 * @param deadlineMillis null for the default
 * @param graph          Saga: whether {@link NewBranch#after} defines the order of the actions
 * @param traceparent    empty for none
 * @param parentGid      the transaction that needs this one; empty for none
 * @param delayMillis    for a Saga that starts with a commit check, the delay of its other actions; 0 for none
 * @param endsWithListener see {@link SagaOrder#endsWithListener}
 */
public record Beginning(String wire, String gid, String businessKey, Mode mode, @Nullable Long deadlineMillis,
        List<Label> labels, List<Header> headers, PolicyRequest policy, boolean graph, List<NewBranch> branches,
        String traceparent, String parentGid, long delayMillis, boolean endsWithListener) {

    /** The label that stores {@link #parentGid}. It does not count towards the caller's labels. */
    public static final String PARENT_LABEL = "holdfast.parent";

    /**
     * Converts the request to a command.
     *
     * @param newGid      used if the request names none
     * @param maxBranches limit for the branches
     * @throws ApiProblem if a value is not allowed
     */
    Command.Begin command(String newGid, int maxBranches) {
        String id = gid.isEmpty() ? newGid : Bounds.newGid(gid);
        Attributes attributes = new Attributes(wire, traceparent, Bounds.businessKey(businessKey), "",
                Bounds.headers(headers), false, withParent(Bounds.labels(labels)));
        Bounds.count("branches", branches.size(), maxBranches);
        if (mode == Mode.SAGA && branches.isEmpty()) {
            throw ApiProblem.field("branches", "empty",
                    "at least one branch, because branches cannot be added to a Saga later");
        }
        return new Command.Begin(id, mode, deadline(), policy.policy(mode), order(), attributes,
                NewBranch.specs(branches)).as(kindTerms(attributes));
    }

    private List<Label> withParent(List<Label> given) {
        if (parentGid.isEmpty()) {
            return given;
        }
        List<Label> all = new ArrayList<>(given);
        all.removeIf(label -> label.name().equals(PARENT_LABEL));
        all.add(new Label(PARENT_LABEL, parentGid));
        return all;
    }

    /** The Java SDK cannot declare a kind, because earlier servers reject unknown fields. Its messages start with the commit check. */
    private KindTerms kindTerms(Attributes attributes) {
        BranchAddress first = mode == Mode.SAGA ? BranchAddress.tryParse(branches.getFirst().forwardUrl()) : null;
        boolean followsCommit = first != null && first.name().equals(BranchAddress.COMMIT_CHECK);
        KindTerms terms = followsCommit && !attributes.marksSaga()
                ? new KindTerms.Plain(TransactionKind.MESSAGE)
                : KindTerms.of(mode);
        if (delayMillis != 0 && !followsCommit) {
            throw ApiProblem.field("delayMillis", "given", "only in a Saga that starts with a commit check");
        }
        return Bounds.number("delayMillis", delayMillis, 0, Bounds.MAX_DELAY_MILLIS) == 0
                ? terms
                : new KindTerms.Delayed(terms.kind(), delayMillis);
    }

    private long deadline() {
        if (deadlineMillis == null) {
            return Bounds.DEFAULT_DEADLINE_MILLIS;
        }
        // A TCC without a deadline would keep its holds forever if the caller dies.
        return Bounds.number("deadlineMillis", deadlineMillis, mode == Mode.TCC ? 1 : 0, Bounds.MAX_DEADLINE_MILLIS);
    }

    private SagaOrder order() {
        if (endsWithListener && (!graph || branches.isEmpty()
                || Set.copyOf(branches.getLast().after()).size() != branches.size() - 1)) {
            throw ApiProblem.field("endsWithListener", "true", "only in a graph whose last branch is after all others");
        }
        if (!graph) {
            for (NewBranch branch : branches) {
                if (!branch.after().isEmpty()) {
                    throw ApiProblem.field("after of branch " + branch.branchId(), "given",
                            "only in a Saga whose order is graph");
                }
            }
            return SagaOrder.SEQUENTIAL;
        }
        if (mode != Mode.SAGA) {
            throw ApiProblem.field("order", "graph", "only in a Saga");
        }
        Map<String, Integer> indexes = new HashMap<>();
        branches.forEach(branch -> indexes.put(branch.branchId(), indexes.size()));
        List<List<Integer>> predecessors = new ArrayList<>(branches.size());
        for (NewBranch branch : branches) {
            predecessors.add(branch.after().stream().map(earlier -> index(indexes, branch, earlier)).toList());
        }
        SagaOrder order = new SagaOrder(true, predecessors, false, endsWithListener);
        String problem = order.problem(branches.size());
        if (!problem.isEmpty()) {
            throw ApiProblem.field("after", "a cycle, so the actions could never start", "no cycle");
        }
        return order;
    }

    private static int index(Map<String, Integer> indexes, NewBranch branch, String earlier) {
        Integer index = indexes.get(earlier);
        if (index == null) {
            throw ApiProblem.field("after of branch " + branch.branchId(), ApiProblem.shown(earlier),
                    "ids of branches of the same request");
        }
        return index;
    }

    /** Settings for the calls of participants; null for the default. */
    public record PolicyRequest(@Nullable Integer callTimeoutMillis, @Nullable Integer retryBaseMillis,
            @Nullable Integer retryCapMillis, @Nullable Integer ongoingMillis, @Nullable Integer retryLimit) {

        public static final PolicyRequest DEFAULT = new PolicyRequest(null, null, null, null, null);

        CallPolicy policy(Mode mode) {
            CallPolicy defaults = CallPolicy.NATIVE;
            int base = within("retryBaseMillis", retryBaseMillis, defaults.retryBaseMillis(), 1,
                    Bounds.MAX_RETRY_MILLIS);
            int cap = within("retryCapMillis", retryCapMillis, Math.max(base, defaults.retryCapMillis()), base,
                    Bounds.MAX_RETRY_MILLIS);
            int limit = within("retryLimit", retryLimit, defaults.retryLimit(), 0,
                    mode == Mode.SAGA ? Bounds.MAX_RETRY_LIMIT : 0);
            return new CallPolicy(
                    within("callTimeoutMillis", callTimeoutMillis, defaults.requestTimeoutMillis(), 1,
                            Bounds.MAX_CALL_TIMEOUT_MILLIS),
                    base, cap, within("ongoingMillis", ongoingMillis, defaults.ongoingMillis(), 1,
                            Bounds.MAX_RETRY_MILLIS),
                    limit);
        }

        private static int within(String name, @Nullable Integer value, int defaultValue, int least, int most) {
            return value == null ? defaultValue : (int) Bounds.number("policy." + name, value, least, most);
        }
    }
}
