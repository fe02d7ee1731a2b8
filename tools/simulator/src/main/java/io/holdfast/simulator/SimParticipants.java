package io.holdfast.simulator;

import io.holdfast.api.Operation;
import io.holdfast.api.State;
import io.holdfast.core.Branch;
import io.holdfast.core.Callback;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Participants;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Participants, most with a fence and an account. They outlive the processes that call them. */
final class SimParticipants {

    private static final int MAX_OUTAGE_MILLIS = 40_000;
    private static final int MAX_WORK_MILLIS = 20;
    private static final int PLAIN_ONE_IN = 6;
    private static final int REFUSES_ONE_IN = 9;
    private static final int MAX_AMOUNT = 100;

    private final Schedule schedule;
    private final Faults faults;
    private final Network network;
    private final Trace trace;
    private final Truth truth;
    private final RandomGenerator random;
    private final Map<String, SimBranch> branches = new HashMap<>();
    private final Map<String, Participant> participants = new TreeMap<>();
    private final Map<String, SimSignals> waits = new HashMap<>();
    private final Door door = new Door();
    private long calls;
    private final Set<List<String>> confirmed = new HashSet<>();

    /** All branches with the same id belong to the same participant. */
    private static final class Participant {
        final Account account = new Account();
        boolean isFenced;
        long awayFromMillis;
        long awayToMillis;
        boolean silent;
    }

    private record Delivery(String gid, String branchId, Operation operation, String host,
            Supplier<Participants.Result> receiver) {}

    SimParticipants(Schedule schedule, Faults faults, Network network, Trace trace, Truth truth,
            RandomGenerator random) {
        this.schedule = schedule;
        this.faults = faults;
        this.network = network;
        this.trace = trace;
        this.truth = truth;
        this.random = random;
    }

    /** Makes the first action of a Saga wait. */
    void waitsFor(String gid, SimSignals signals) {
        waits.put(gid, signals);
    }

    void noteConfirmed(String gid, String branchId) {
        confirmed.add(List.of(gid, branchId));
    }

    boolean hasConfirmed(String gid, String branchId) {
        return confirmed.contains(List.of(gid, branchId));
    }

    long calls() {
        return calls;
    }

    /** Sum over all participants. */
    long held() {
        return participants.values().stream().mapToLong(one -> one.account.held()).sum();
    }

    /** Sum over all participants. */
    long gone() {
        return participants.values().stream().mapToLong(one -> one.account.gone()).sum();
    }

    /** Creates the branch when it is first named. */
    SimBranch branch(String gid, String branchId) {
        return branches.computeIfAbsent(gid + "/" + branchId, name -> {
            if (gid.startsWith("message")) {
                return new MessageBranch(name, () -> isNext(gid, branchId));
            }
            Participant participant = participant(branchId);
            boolean refuses = gid.startsWith("saga") && Math.floorMod(name.hashCode(), REFUSES_ONE_IN) == 0;
            return participant.isFenced
                    ? new FencedBranch(name, refuses, participant.account,
                            1 + Math.floorMod(name.hashCode(), MAX_AMOUNT))
                    : new PlainBranch(name, refuses);
        });
    }

    /** Whether the action of a message that this one follows has arrived. */
    private boolean isNext(String gid, String branchId) {
        int before = Integer.parseInt(branchId) - 2;
        return before < 0 || branches.get(gid + "/" + SimTransaction.branchId(before)) instanceof MessageBranch earlier
                && earlier.hasArrived();
    }

    private Participant participant(String branchId) {
        return participants.computeIfAbsent(branchId, id -> {
            Participant drawn = new Participant();
            drawn.isFenced = random.nextInt(PLAIN_ONE_IN) > 0;
            if (faults.strikes(Fault.OUTAGE)) {
                RandomGenerator outage = faults.random(Fault.OUTAGE);
                drawn.awayFromMillis = outage.nextInt(MAX_OUTAGE_MILLIS);
                drawn.awayToMillis = outage.nextInt(4) == 0
                        ? Long.MAX_VALUE
                        : drawn.awayFromMillis + outage.nextInt(MAX_OUTAGE_MILLIS);
                drawn.silent = outage.nextBoolean();
            }
            return drawn;
        });
    }

    /**
     * A worker makes a call for a node, or the node makes it itself. {@code whenDone} is called once, at the latest
     * after the timeout.
     *
     * @param from   a place of the {@link Network}
     * @param caller the maker of the call, as text
     */
    void make(int from, String caller, Participants.Call call, Consumer<Participants.Result> whenDone) {
        make(from, caller, call, call.branchId(), () -> execute(call.gid(), call.branchId(), call.operation()),
                whenDone);
    }

    /**
     * Makes a call that {@code receiver} executes each time that it arrives.
     *
     * @param host calls with the same one share their outages
     */
    void make(int from, String caller, Participants.Call call, String host, Supplier<Participants.Result> receiver,
            Consumer<Participants.Result> whenDone) {
        mayLeave(call);
        calls++;
        if (trace.isOn()) {
            trace.say(caller + " calls " + call.operation() + " of " + call.gid() + "/" + call.branchId() + " epoch "
                    + call.epoch());
        }
        Runnable isOver = door.leaves(call, caller);
        deliver(from, new Delivery(call.gid(), call.branchId(), call.operation(), host, receiver), call.timeoutMillis(),
                result -> {
                    isOver.run();
                    whenDone.accept(result);
                });
    }

    /** A call may leave only for a decision that is durable. */
    void mayLeave(Participants.Call call) {
        Transaction transaction = truth.find(call.gid());
        if (transaction == null) {
            throw new Violation("G1 call for " + call.gid() + ", which is not durable");
        }
        if (SimOwner.CALLBACK_IDS.contains(call.branchId())) {
            Callback callback = transaction.callback();
            Violation.unless(callback != null && callback.url().equals(call.url()),
                    "G1 the callback of %s goes to %s, which is not its durable address", call.gid(), call.url());
            return;
        }
        State state = transaction.state();
        boolean decided = switch (call.operation()) {
            case TRY -> false;
            case CONFIRM -> state == State.CONFIRMING || state == State.CONFIRMED;
            case CANCEL -> state == State.CANCELLING || state == State.CANCELLED;
            // It may be the last call of a leader that does not know yet that it is deposed: the fence refuses late
            // calls.
            case ACTION -> state == State.RUNNING || state == State.COMPENSATING || state == State.CONFIRMED
                    || state == State.CANCELLED;
            case COMPENSATE -> state == State.COMPENSATING || state == State.CANCELLED;
        };
        Violation.unless(decided || state == State.SETTLED_BY_HAND, "G1 %s for %s leaves while the durable state is %s",
                call.operation(), call.gid(), state);
        // An action may leave just before its branch is bound.
        Branch branch = transaction.branch(call.branchId());
        Violation.unless(
                call.operation() == Operation.ACTION
                        || branch != null && call.url().equals(branch.url(call.operation())),
                "G5 %s for %s goes to %s, which is not its durable address", call.operation(), call.gid(), call.url());
    }

    /**
     * Carries a call over the network and the answer back, with faults. {@code whenDone} is called once, at the latest
     * after the timeout.
     *
     * @param from a place of the {@link Network}
     */
    void deliver(int from, String gid, String branchId, Operation operation, int timeoutMillis,
            Consumer<Participants.Result> whenDone) {
        deliver(from, new Delivery(gid, branchId, operation, branchId, () -> execute(gid, branchId, operation)),
                timeoutMillis, whenDone);
    }

    private void deliver(int from, Delivery delivery, int timeoutMillis, Consumer<Participants.Result> whenDone) {
        boolean[] told = {false};
        Consumer<Participants.Result> once = result -> {
            if (!told[0]) {
                told[0] = true;
                whenDone.accept(result);
            }
        };
        schedule.after(timeoutMillis, () -> once.accept(
                new Participants.Result.Unknown(Participants.Trouble.TIMED_OUT, "response timed out")));
        Participant participant = participant(delivery.host);
        boolean away = !faults.isHealed() && participant.awayFromMillis <= schedule.nowMillis()
                && schedule.nowMillis() < participant.awayToMillis;
        if (away && participant.silent) {
            return;
        }
        if (away || faults.strikes(Fault.REFUSED_CONNECTION)) {
            // Never at once: answers must not arrive on the caller's own stack.
            schedule.after(1, () -> once.accept(
                    new Participants.Result.Unknown(Participants.Trouble.NOT_CONNECTED, "connection refused")));
            return;
        }
        network.carry(from, Network.PARTICIPANTS, () -> arrive(delivery,
                result -> network.carry(Network.PARTICIPANTS, from, () -> once.accept(result))));
    }

    private Participants.Result execute(String gid, String branchId, Operation operation) {
        SimSignals wait = waits.get(gid);
        if (wait != null && operation == Operation.ACTION && branchId.equals(SimTransaction.branchId(0))
                && !wait.isOver()) {
            return new Participants.Result.Ongoing("waiting");
        }
        Participants.Result result = SimOwner.CALLBACK_IDS.contains(branchId)
                ? Objects.requireNonNull(truth.owner(gid)).callback()
                : branch(gid, branchId).deliver(operation);
        if (operation == Operation.CONFIRM && result instanceof Participants.Result.Success) {
            noteConfirmed(gid, branchId);
        }
        return result;
    }

    private void arrive(Delivery delivery, Consumer<Participants.Result> answer) {
        Participants.@Nullable Result fault = refusal(delivery.operation);
        if (fault != null) {
            say(delivery, fault);
            answer.accept(fault);
            return;
        }
        Participants.Result result = delivery.receiver.get();
        say(delivery, result);
        if (faults.strikes(Fault.LOST_REPLY)) {
            answer.accept(
                    new Participants.Result.Unknown(Participants.Trouble.CONNECTION_LOST, "reset after the effect"));
            return;
        }
        schedule.after(random.nextInt(MAX_WORK_MILLIS), () -> answer.accept(result));
    }

    /** The answer of a participant that does nothing; null if it executes the call. */
    private Participants.@Nullable Result refusal(Operation operation) {
        if (faults.strikes(Fault.ERROR)) {
            return new Participants.Result.Unknown(Participants.Trouble.UNEXPECTED_ANSWER, "status 500");
        }
        if (faults.strikes(Fault.ONGOING)) {
            // An action that requests more than a minute begins a planned wait.
            return new Participants.Result.Ongoing("later",
                    operation == Operation.ACTION && random.nextInt(20) == 0 ? 61_000 : 0);
        }
        if (mayNotFail(operation) && faults.strikes(Fault.REFUSED_PHASE_2)) {
            return new Participants.Result.Failure("no, without a reason");
        }
        return null;
    }

    /**
     * Operations that a participant may not refuse for good. Some do: the decision stands, and the call is repeated
     * (guarantee G2).
     */
    private static boolean mayNotFail(Operation operation) {
        return switch (operation) {
            case CONFIRM, CANCEL, COMPENSATE -> true;
            case TRY, ACTION -> false;
        };
    }

    private void say(Delivery delivery, Participants.Result result) {
        if (trace.isOn()) {
            trace.say("participant: " + delivery.operation + " of " + delivery.gid + "/" + delivery.branchId + ": "
                    + result);
        }
    }
}
