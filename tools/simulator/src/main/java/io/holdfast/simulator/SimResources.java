package io.holdfast.simulator;

import io.holdfast.api.Operation;
import io.holdfast.api.State;
import io.holdfast.core.Branch;
import io.holdfast.core.KindTerms;
import io.holdfast.core.Resource;
import io.holdfast.core.ResourceType;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Participants.Call;
import io.holdfast.engine.Participants.Result;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The resource managers, which a node calls itself. Checks each call when it leaves, and executes it when it arrives. */
final class SimResources {

    final SimDatabases databases;
    private final Truth truth;
    private final SimParticipants participants;
    private final Map<String, SimStateMachine> machines = new HashMap<>();
    /** By gid and branch id: the epochs of the calls that were executed. */
    private final Map<List<String>, Set<String>> arrived = new HashMap<>();
    /** The epochs of calls whose response said that they had no effect. If the network has duplicated one, its leader cannot know better. */
    private final Set<String> declined = new HashSet<>();
    private final Map<List<String>, Operation> completed = new HashMap<>();

    SimResources(Truth truth, SimParticipants participants) {
        this.truth = truth;
        this.participants = participants;
        this.databases = new SimDatabases(truth);
    }

    void add(String gid, SimStateMachine machine) {
        machines.put(gid, machine);
    }

    /** @param transaction as the calling node knows it */
    void call(int node, Transaction transaction, Call call, Consumer<Result> whenDone) {
        Supplier<Result> receiver;
        if (transaction.isPrepared() && transaction.terms().kindTerms() instanceof KindTerms.StateMachine terms) {
            receiver = () -> Objects.requireNonNull(machines.get(call.gid())).recover(terms.direction());
        } else {
            truth.payloads.check(call);
            checkOrder(call);
            checkRepetition(call);
            receiver = () -> complete(transaction, call);
        }
        participants.make(node, "node " + node, call, call.url(), receiver, result -> {
            if (result instanceof Result.Ongoing || result instanceof Result.Failure) {
                declined.add(call.epoch());
            }
            whenDone.accept(result);
        });
    }

    private static Resource resourceOf(Transaction transaction, String branchId) {
        return Objects.requireNonNull(Objects.requireNonNull(transaction.branch(branchId)).resource());
    }

    /** The AT branches of a database are undone newest first, whichever of its names they use. */
    private void checkOrder(Call call) {
        Transaction durable = Objects.requireNonNull(truth.find(call.gid()));
        Resource called = resourceOf(durable, call.branchId());
        if (call.operation() != Operation.CANCEL || called.type() != ResourceType.AT
                || machines.containsKey(call.gid())) {
            return;
        }
        for (Branch newer : durable.branches().reversed()) {
            if (newer.branchId().equals(call.branchId())) {
                return;
            }
            String database = HotRow.databaseOf(resourceOf(durable, newer.branchId()).id());
            Violation.unless(
                    !database.equals(HotRow.databaseOf(called.id())) || newer.backward() == Branch.Progress.DONE,
                    "G5 %s/%s is undone before the newer branch %s", call.gid(), call.branchId(), newer.branchId());
        }
    }

    /** A deposed leader cannot know the calls of its successors. A block is a definite response, so its retry is a first attempt. */
    private void checkRepetition(Call call) {
        boolean isRepetition = arrived.getOrDefault(List.of(call.gid(), call.branchId()), Set.of()).stream()
                .anyMatch(epoch -> !declined.contains(epoch) && bootNumber(epoch) <= bootNumber(call.epoch()));
        if (isRepetition && !truth.wasBlocked(call.gid(), call.branchId())) {
            Violation.unless(call.mayBeRepetition(), "G5 %s of %s/%s is sent as a first attempt after one has arrived",
                    call.operation(), call.gid(), call.branchId());
            truth.resourceCounts.add(ResourceCase.REPEATED_CALL);
        }
    }

    private static long bootNumber(String epoch) {
        return Long.parseLong(epoch.substring(0, epoch.indexOf('.')));
    }

    private Result complete(Transaction transaction, Call call) {
        List<String> branch = List.of(call.gid(), call.branchId());
        arrived.computeIfAbsent(branch, key -> new HashSet<>()).add(call.epoch());
        if (call.operation().isForward() || machines.containsKey(call.gid())) {
            databases.deleteUndoLog(call.gid(), call.branchId());
        } else if (resourceOf(transaction, call.branchId()).type() == ResourceType.AT
                && !databases.rollBack(call.gid(), call.branchId())) {
            return new Result.Failure("a write outside the transaction has changed its rows");
        }
        if (call.operation() == Operation.CONFIRM) {
            participants.noteConfirmed(call.gid(), call.branchId());
        }
        return new Result.Success(completed.put(branch, call.operation()) != null);
    }

    /** Checks that every branch that has an address was completed in the direction of the decision. */
    void judge(Transaction end) {
        SimStateMachine machine = machines.get(end.gid());
        if (machine != null) {
            machine.judge(end);
        }
        if (end.state() == State.SETTLED_BY_HAND) {
            return;
        }
        Operation expected = end.state() == State.CONFIRMED ? Operation.CONFIRM : Operation.CANCEL;
        for (Branch branch : end.branches()) {
            Operation found = completed.get(List.of(end.gid(), branch.branchId()));
            Violation.unless(found == (branch.url(expected).isEmpty() ? null : expected),
                    "G5 %s is %s, but its branch %s has completed %s", end.gid(), end.state(), branch.branchId(),
                    found);
        }
    }
}
