package io.holdfast.client.internal.plan;

import io.holdfast.api.Ids;
import io.holdfast.api.Operation;
import io.holdfast.api.internal.MessageLabels;
import io.holdfast.client.Calls;
import io.holdfast.client.internal.link.Link;
import io.holdfast.client.internal.link.NewBranch;
import io.holdfast.client.internal.outcome.Lookups;
import io.holdfast.client.internal.outcome.WorkflowRules;
import io.holdfast.client.internal.participant.BranchScope;
import io.holdfast.client.internal.participant.DerivedGid;
import io.holdfast.client.internal.participant.NestedAttempts;
import io.holdfast.client.internal.payload.Payloads;
import io.holdfast.client.internal.support.Digests;
import io.holdfast.client.internal.thread.ListenerPhase;
import io.holdfast.client.internal.thread.Scope;
import io.holdfast.client.internal.transaction.ClientContext;
import io.holdfast.client.internal.transaction.LibraryLabels;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The calls that a plan collects before it runs. */
public abstract class CallList<P> implements Calls<P> {

    private static final int DIGEST_BYTES = 12;
    private static final String INPUT_LABEL = "holdfast.derived";

    /** Calls of one stage are made side by side; each stage waits for the one before. */
    public final List<List<Capture.Call>> stages = new ArrayList<>();
    public final Map<String, String> labels = new LinkedHashMap<>();
    public final ClientContext client;
    public @Nullable String gid;
    protected @Nullable Listening listening;
    private BranchScope.@Nullable Position position;
    private boolean hasRun;

    public CallList(ClientContext client) {
        this.client = client;
    }

    public abstract P self();

    /** @throws IllegalArgumentException if this kind of plan does not take the call */
    public abstract void check(Capture.Call call);

    @Override
    public <I> P and(Consumer<? super I> branch, I input) {
        return add(false, () -> branch.accept(input));
    }

    @Override
    public P and(LongConsumer branch, long input) {
        return add(false, () -> branch.accept(input));
    }

    @Override
    public <I> P then(Consumer<? super I> branch, I input) {
        return add(true, () -> branch.accept(input));
    }

    @Override
    public P then(LongConsumer branch, long input) {
        return add(true, () -> branch.accept(input));
    }

    private P add(boolean newStage, Runnable reference) {
        if (hasRun) {
            throw new IllegalStateException("this builder has already run, so the call would never be made."
                    + " Create a new builder");
        }
        Capture.Call call = Capture.of(reference, contract -> Selection.current(client, contract));
        check(call);
        client.participants().requireRestorableState(call.contract());
        if (newStage || stages.isEmpty()) {
            stages.add(new ArrayList<>());
        }
        stages.get(stages.size() - 1).add(call);
        return self();
    }

    @Override
    public P gid(String id) {
        String problem = Ids.gidProblem(id);
        if (!problem.isEmpty()) {
            throw new IllegalArgumentException("gid " + problem);
        }
        this.gid = id;
        return self();
    }

    @Override
    public P label(String name, String value) {
        labels.put(name, value);
        return self();
    }

    @Override
    public P onOutcome(String listener, String key) {
        if (listening != null) {
            throw new IllegalStateException(
                    "this builder already has the outcome listener " + listening.listener().branch());
        }
        listening = new Listening(client.participants().listener(listener), Objects.requireNonNull(key, "key"));
        return self();
    }

    /**
     * The calls as the branches of a Saga.
     *
     * @param first the ids of the branches that come before
     */
    public final List<NewBranch> sagaBranches(String id, List<String> first) {
        List<NewBranch> actions = actions(id, first);
        return listening == null ? actions : listening.around(actions, first, id, client.tenants());
    }

    protected List<NewBranch> actions(String id, List<String> first) {
        return Steps.of(client, id, stages, first);
    }

    /** The time until the calls are made. */
    public Duration delay() {
        return Duration.ZERO;
    }

    /** Adds what the plan sends besides its calls to its {@link #digest}. */
    protected void addTo(MessageDigest digest) {
    }

    /** Exempts the work of a listener or of a branch's task from flow rules, because what caused it may have committed. */
    protected final void markIfAfterCommit() {
        if ((client.surroundings().listenerPhase() != ListenerPhase.NONE
                || Scope.bound() instanceof BranchScope branch && branch.isInTask())
                && client.link().identity().honorsAfterCommit(answerLimit())) {
            labels.put(MessageLabels.AFTER_COMMIT, "true");
        }
    }

    /** Tells the coordinator that a rejection is an ordinary outcome, although the calls follow a commit check. */
    public final void markAsSaga() {
        if (LibraryLabels.count(labels) < LibraryLabels.MAX_LABELS) {
            labels.put(MessageLabels.SAGA, "true");
        }
    }

    /** The id of a new transaction: that of the plan, or one that a repeated branch finds again, or a new one. */
    public final String gidFor(@Nullable Scope scope) {
        if (gid != null) {
            return client.gids().ofTenant(gid, answerLimit());
        }
        if (!(scope instanceof BranchScope branch)) {
            String generated = client.gids().ofTenant(client.link().newGid(), answerLimit());
            RetriedCall.began(generated, client);
            return generated;
        }
        ListenerPhase phase = client.surroundings().listenerPhase();
        if (phase != ListenerPhase.NONE) {
            return gidByContent(branch, phase);
        }
        LibraryLabels.addIfPossible(labels, INPUT_LABEL, fingerprint());
        position = branch.nextGid();
        return position.gid().ofTransaction();
    }

    /**
     * Identifies a listener's transaction like a message. A retry may skip the listener, and a conflict of positions could be refused only
     * after the commit.
     */
    private String gidByContent(BranchScope branch, ListenerPhase phase) {
        String content = BranchScope.keyOf(phase + digest(), withTenants(branch, fingerprint())).substring(0,
                2 * DIGEST_BYTES);
        position = branch.nextMessageGid(content);
        return inListenersTenant(branch, position.gid()).qualified() + "-" + content;
    }

    /** Lets the next transaction of the branch take the gid that {@link #gidFor} has derived, if it has. */
    public final void releasePosition() {
        if (position != null) {
            position.release().run();
            position = null;
        }
    }

    /** Whether an existing transaction with a derived gid is known to have had another input. */
    protected final boolean hadOtherInput(String id, String input) {
        String recorded = Lookups.label(client.link(), id, INPUT_LABEL);
        return recorded != null && !recorded.equals(input);
    }

    /** The coordinator rejects a switch between declared tenants, and nobody would learn of that after the branch has committed. */
    protected final DerivedGid inListenersTenant(BranchScope branch, DerivedGid derived) {

        String selected = client.tenants().ofApplication();
        if (selected == null || branch.tenant() == null || selected.equals(branch.tenant())
                || client.surroundings().listenerPhase() == ListenerPhase.NONE) {
            return derived;
        }
        return client.tenants().areRestorable() && client.tenants().areDeclared()
                ? derived.inTenant(selected)
                : derived;
    }

    /** As {@link #gidFor}, for a caller that waits for the outcome. A Try is not retried, so its transactions have one attempt. */
    protected final String awaitedGidFor(@Nullable Scope scope) {
        String first = gidFor(scope);
        if (gid != null || !(scope instanceof BranchScope branch) || branch.operation() == Operation.TRY) {
            return first;
        }
        if (client.surroundings().listenerPhase() != ListenerPhase.NONE) {
            return NestedAttempts.firstNotCancelled(client.link(), first);
        }
        while (branch.attempts().wasReplaced(first)) {
            first = gidFor(scope);
        }
        return branch.attempts().gid(client.link(), first);
    }

    /** Equal calls for different tenants are different work. Returns the identity itself if the operation has not switched. */
    protected final String withTenants(BranchScope branch, String identity) {
        List<String> selected = Stream.concat(Stream.ofNullable(client.tenants().ofApplication()),
                stages.stream().flatMap(List::stream).flatMap(call -> Stream.ofNullable(call.selection().tenant())))
                .toList();
        return !client.tenants().areRestorable() || selected.stream().allMatch(tenant -> tenant.equals(branch.tenant()))
                ? identity
                : BranchScope.keyOf(identity, selected.toString()).substring(0, 2 * DIGEST_BYTES);
    }

    /** How long to wait for each answer of the coordinator. */
    protected Duration answerLimit() {
        return Link.ANSWER_LIMIT;
    }

    /** Identifies what the coordinator does not compare when a derived gid is used again. */
    protected String fingerprint() {
        return "calls";
    }

    /** @throws IllegalStateException if this plan has run before */
    public final void begin() {
        if (hasRun) {
            throw new IllegalStateException("a builder can run only once. Create a new builder");
        }
        Capture.refuse("a transaction begins");
        WorkflowRules.requireStep("a transaction begins");
        hasRun = true;
    }

    /** Identifies the calls and their payloads. It is stored, so it must not change. */
    public final String digest() {
        MessageDigest digest = Digests.sha256();
        addTo(digest);
        for (List<Capture.Call> stage : stages) {
            for (Capture.Call call : stage) {
                digest.update((call.contract().name() + "\n").getBytes(StandardCharsets.UTF_8));
                digest.update(Payloads.canonical(call.payload().json()));
                digest.update((byte) '\n');
            }
            digest.update((byte) '\n');
        }
        return HexFormat.of().formatHex(digest.digest(), 0, DIGEST_BYTES);
    }
}
