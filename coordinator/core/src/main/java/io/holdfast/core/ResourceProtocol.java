package io.holdfast.core;

import io.holdfast.api.Operation;
import io.holdfast.api.State;
import io.holdfast.core.Branch.Progress;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Phase 2 of a transaction whose branches are resources. Branches that can affect each other are called one at a time: Confirms in the order of
 * registration, Cancels newest first. A commit releases all row locks at once, a rollback those of each branch that it has undone.
 */
final class ResourceProtocol {

    /** Branches that share one are called one at a time. */
    private sealed interface Sequence {
        record OfAll() implements Sequence {}

        record OfDatabase(String name) implements Sequence {}

        record OfAction(String id) implements Sequence {}
    }

    private ResourceProtocol() {
    }

    static void advance(Draft draft) {
        if (draft.state() == State.TRYING) {
            return;
        }
        if (draft.terms.kindTerms() instanceof KindTerms.Managed managed && !managed.waiting().isEmpty()) {
            draft.terms = draft.terms.with(managed.withWaiting(List.of()));
        }
        releaseLocks(draft);
        if (draft.state() == State.CONFIRMING) {
            advance(draft, Operation.CONFIRM, Event.FORWARD_DONE);
        } else if (draft.state() == State.CANCELLING) {
            advance(draft, Operation.CANCEL, Event.BACKWARD_DONE);
        }
    }

    /** A state machine compensates its own writes, so nothing restores their rows. */
    private static void releaseLocks(Draft draft) {
        boolean restoresRows = draft.state() == State.CANCELLING
                && draft.terms.kindTerms() instanceof KindTerms.Managed;
        for (int i = 0; i < draft.branchCount(); i++) {
            Branch branch = draft.branch(i);
            if (!branch.locks().rows().isEmpty() && (!restoresRows || branch.backward() == Progress.DONE)) {
                draft.replaceBranch(i, branch.withResource(resourceOf(branch).released()));
            }
        }
    }

    private static void advance(Draft draft, Operation operation, Event whenAllDone) {
        boolean isSequential = draft.terms.kindTerms() instanceof KindTerms.Managed managed && managed.isSequential();
        Set<Sequence> occupied = new HashSet<>();
        boolean allDone = true;
        int count = draft.branchCount();
        for (int step = 0; step < count; step++) {
            int index = operation.isForward() ? step : count - 1 - step;
            Branch branch = draft.branch(index);
            if (branch.progress(operation) == Progress.DONE) {
                continue;
            }
            List<Sequence> sequences = sequences(resourceOf(branch), operation, isSequential);
            if (branch.progress(operation) == Progress.IDLE && sequences.stream().noneMatch(occupied::contains)
                    && !draft.owe(index, operation)) {
                continue;
            }
            if (branch.progress(operation) == Progress.FAILED) {
                draft.needAttention(Text.clip("the " + (operation.isForward() ? "commit" : "rollback") + " of branch "
                        + branch.branchId() + " is blocked: " + branch.lastError()));
            }
            // The XA branches behind a blocked commit would otherwise keep their database locks until an operator acts.
            if (!operation.isForward() || branch.progress(operation) != Progress.FAILED) {
                occupied.addAll(sequences);
            }
            allDone = false;
        }
        if (allDone) {
            draft.apply(whenAllDone, "");
        }
    }

    private static List<Sequence> sequences(Resource resource, Operation operation, boolean isSequential) {
        if (resource.type() == ResourceType.AT && operation.isForward()) {
            // It only deletes the undo log.
            return List.of();
        }
        // Nobody has seen the writes of an XA branch, so its rollback needs no order.
        if (isSequential && (resource.type() != ResourceType.XA || operation.isForward())) {
            return List.of(new Sequence.OfAll());
        }
        return switch (resource.type()) {
            case AT -> resource.locks().names().stream().<Sequence>map(Sequence.OfDatabase::new).toList();
            case TCC -> List.of(new Sequence.OfAction(resource.id()));
            case XA -> List.of();
            case SAGA -> List.of(new Sequence.OfAll());
        };
    }

    /**
     * Calls the blocked branches again. One that the current entry has blocked stays so: its call would appear never to have ended, and the
     * dispatcher would not repeat it.
     */
    static void unblock(Draft draft, Live live) {
        Transaction beforeEntry = live.before == null ? live.now : live.before;
        Operation operation = draft.state().operation();
        if (operation == null || !(draft.terms.kindTerms() instanceof KindTerms.OfResources)) {
            return;
        }
        for (int i = 0; i < beforeEntry.branches().size(); i++) {
            if (beforeEntry.branches().get(i).progress(operation) == Progress.FAILED
                    && draft.branch(i).progress(operation) == Progress.FAILED) {
                Branch branch = draft.branch(i);
                // The database has lost an XA branch, so its absence can no longer prove an earlier commit.
                draft.replaceBranch(i, branch.with(operation, Progress.IDLE, 0)
                        .withResource(operation.isForward() ? resourceOf(branch).failed() : resourceOf(branch)));
                draft.progress();
            }
        }
        advance(draft);
    }

    private static Resource resourceOf(Branch branch) {
        return Objects.requireNonNull(branch.resource());
    }
}
