package io.holdfast.simulator;

import io.holdfast.api.State;
import io.holdfast.core.Branch;
import io.holdfast.core.Command;
import io.holdfast.core.KindTerms;
import io.holdfast.core.Transaction;
import java.util.List;
import java.util.Objects;
import java.util.random.RandomGenerator;

/** Watches one transaction with resources until it ends: interferes at random, resumes it, and repairs it when it is blocked. */
final class ResourceOperator {

    private static final int MAX_WATCH_MILLIS = 1_500;
    private static final int MAX_RACE_MILLIS = 40;
    private static final int SETTLES_ONE_IN = 3;
    private static final int INTERFERES_ONE_IN = 2;
    private static final List<Command.OperatorAction> INTERFERENCES = List.of(Command.OperatorAction.PAUSE,
            Command.OperatorAction.PAUSE, Command.OperatorAction.RETRY, Command.OperatorAction.CANCEL);

    private final World world;
    private final Requests requests;
    private final String gid;
    private final RandomGenerator random;
    private final boolean prefersToSettle;

    ResourceOperator(World world, Requests requests, String gid, RandomGenerator random) {
        this.world = world;
        this.requests = requests;
        this.gid = gid;
        this.random = random;
        this.prefersToSettle = random.nextInt(SETTLES_ONE_IN) == 0;
    }

    /** Sometimes sends a command that races with the decision and the first calls. */
    void interfere() {
        if (random.nextInt(INTERFERES_ONE_IN) == 0 && world.faults.strikes(Fault.OPERATOR)) {
            world.schedule.after(random.nextInt(MAX_RACE_MILLIS),
                    () -> send(INTERFERENCES.get(random.nextInt(INTERFERENCES.size()))));
        }
    }

    void watch(Runnable onEnd) {
        Transaction transaction = Objects.requireNonNull(world.truth.find(gid));
        if (transaction.state().isFinished()) {
            onEnd.run();
            return;
        }
        if (transaction.isPaused()) {
            send(Command.OperatorAction.RESUME);
        } else if (transaction.isBlocked()) {
            unblock(transaction);
        }
        world.schedule.after(1 + random.nextInt(MAX_WATCH_MILLIS), () -> watch(onEnd));
    }

    private void unblock(Transaction blocked) {
        Violation.unless(blocked.needsAttention(), "G3 %s is blocked, but not flagged", gid);
        if (prefersToSettle && blocked.state() == State.CANCELLING && !(blocked.terms()
                .kindTerms() instanceof KindTerms.StateMachine)) {
            world.resources.databases.compensate(gid);
            world.truth.resourceCounts.add(ResourceCase.BLOCKED_SETTLED);
            send(Command.OperatorAction.SETTLE);
            return;
        }
        for (Branch branch : blocked.branches()) {
            if (branch.backward() == Branch.Progress.FAILED) {
                world.resources.databases.repair(gid, branch.branchId());
            }
        }
        world.truth.resourceCounts.add(ResourceCase.BLOCKED_RETRIED);
        send(Command.OperatorAction.RETRY);
    }

    private void send(Command.OperatorAction action) {
        world.say("operator: " + action + " " + gid);
        requests.submit(random, new Command.Operate(gid, action, "sim", "because"), reply -> {
        });
    }
}
