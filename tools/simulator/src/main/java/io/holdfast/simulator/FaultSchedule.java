package io.holdfast.simulator;

import io.holdfast.core.Command;
import io.holdfast.core.Reply;
import io.holdfast.core.Transaction;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Causes faults of nodes, links and clocks, and orders of operators, until everything heals. */
final class FaultSchedule {

    private static final int MIN_BETWEEN_MILLIS = 200;
    private static final int MAX_BETWEEN_MILLIS = 3_000;
    private static final int MAX_PAUSE_MILLIS = 9_000;
    private static final int MIN_STALL_MILLIS = 1_000;
    private static final int MAX_STALL_MILLIS = 120_000;
    private static final int MAX_WALL_JUMP_MILLIS = 5_000_000;
    private static final int RESUME_MILLIS = 1_000;

    private final World world;
    private final Faults faults;
    private final Machines machines;
    private final SimWorkers workers;
    private final Requests requests;
    private final List<SimTransaction> deals;
    private long versionOfValue;

    FaultSchedule(World world, Machines machines, SimWorkers workers, Requests requests, List<SimTransaction> deals) {
        this.world = world;
        this.faults = world.faults;
        this.machines = machines;
        this.workers = workers;
        this.requests = requests;
        this.deals = deals;
    }

    /** The first fault comes after a while. */
    void begin() {
        world.schedule.after(world.order.nextInt(MIN_BETWEEN_MILLIS, MAX_BETWEEN_MILLIS), this::happen);
    }

    private void happen() {
        if (faults.isHealed()) {
            return;
        }
        begin();
        toNodes();
        workers.happen();
        if (faults.strikes(Fault.PARTITION)) {
            world.network.partition();
        }
        if (faults.strikes(Fault.CLOCK_JUMP)) {
            drawn(Fault.CLOCK_JUMP).clock.jumpWall(faults.random(Fault.CLOCK_JUMP).nextInt(-MAX_WALL_JUMP_MILLIS,
                    MAX_WALL_JUMP_MILLIS));
        }
        if (faults.strikes(Fault.ACTIVATION)) {
            requests.submit(faults.random(Fault.ACTIVATION), new Command.Activate(world.supportedRules()),
                    activated -> storeValue());
        }
        if (faults.strikes(Fault.OPERATOR)) {
            operate();
        }
    }

    /** Only the newest rules know values. */
    private void storeValue() {
        RandomGenerator random = faults.random(Fault.ACTIVATION);
        requests.submit(random, new Command.PutValue("sim", "key", "v".repeat(random.nextInt(3)), versionOfValue),
                reply -> {
                    if (reply instanceof Reply.Value value) {
                        versionOfValue = value.now() == null ? 0 : value.now().version();
                    }
                });
    }

    private void toNodes() {
        Node victim = drawn(Fault.KILL).running();
        if (victim != null && faults.strikes(Fault.KILL)) {
            machines.restart(victim, "node " + victim.number + " is killed");
        }
        Node sleeper = drawn(Fault.PAUSE).running();
        if (sleeper != null && faults.strikes(Fault.PAUSE)) {
            pause(sleeper);
        }
        Group group = machines.group();
        if (faults.strikes(Fault.DISK_STALL)) {
            stall(group);
        }
        if (group != null && faults.strikes(Fault.LEADER_CHANGE)) {
            group.changeLeader();
        }
        if (group != null && faults.strikes(Fault.WRONG_ADDRESS)) {
            group.mistakeAddress();
        }
    }

    private Machine drawn(Fault fault) {
        return machines.get(faults.random(fault).nextInt(machines.count()));
    }

    private void pause(Node node) {
        int millis = faults.random(Fault.PAUSE).nextInt(MAX_PAUSE_MILLIS);
        world.say("node " + node.number + " stands still for " + millis + " ms");
        node.pause();
        world.schedule.after(millis, () -> goOn(node));
    }

    private void goOn(Node node) {
        if (node.isAlive() && node.isPaused()) {
            world.say("node " + node.number + " goes on");
            node.goOn();
        }
    }

    /** Every other time, stalls the disk of the leader. */
    private void stall(@Nullable Group group) {
        RandomGenerator random = faults.random(Fault.DISK_STALL);
        int drawn = random.nextInt(machines.count());
        int leader = group == null || random.nextBoolean() ? -1 : group.leader();
        boolean holdsLog = random.nextBoolean();
        // Most are short: after the long ones there is not much time left.
        int millis = MIN_STALL_MILLIS + random.nextInt(1 + random.nextInt(MAX_STALL_MILLIS));
        Node node = machines.get(leader < 0 ? drawn : leader).running();
        if (node != null && !node.isStalled()) {
            world.say("the disk of node " + node.number + " stands still for " + millis + " ms");
            node.stall(holdsLog);
            world.schedule.after(millis, () -> endStall(node));
        }
    }

    private void endStall(Node node) {
        if (node.isAlive() && node.isStalled()) {
            world.say("the disk of node " + node.number + " goes on");
            node.endStall();
        }
    }

    private void operate() {
        RandomGenerator random = faults.random(Fault.OPERATOR);
        String gid = deals.get(random.nextInt(deals.size())).gid;
        Command.OperatorAction action = switch (random.nextInt(12)) {
            case 0 -> Command.OperatorAction.SETTLE;
            case 1, 2, 3 -> Command.OperatorAction.PAUSE;
            case 4, 5, 6 -> Command.OperatorAction.RESUME;
            case 7 -> Command.OperatorAction.CANCEL;
            default -> Command.OperatorAction.RETRY;
        };
        world.say("operator: " + action + " " + gid);
        requests.submit(random, new Command.Operate(gid, action, "sim", "because"), reply -> {
        });
    }

    /** Ends all faults. */
    void heal() {
        world.say("everything heals");
        faults.heal();
        for (int i = 0; i < machines.count(); i++) {
            Node node = machines.get(i).node;
            if (node != null) {
                goOn(node);
                endStall(node);
            }
        }
        workers.heal();
        if (world.hasAllKinds) {
            machines.synchronizeWallClocks();
        }
        // Resumes transactions that an operator has paused: they would never end.
        deals.forEach(deal -> resume(deal.gid));
    }

    private void resume(String gid) {
        Transaction transaction = world.truth.find(gid);
        boolean goesOn = transaction == null || !transaction.state().isFinished();
        if (transaction != null && goesOn && wasPausedByOperator(transaction)) {
            requests.submit(world.order, new Command.Operate(gid, Command.OperatorAction.RESUME, "sim", "healed"),
                    reply -> {
                    });
        }
        if (goesOn) {
            // A late order to pause may still be under way.
            world.schedule.after(RESUME_MILLIS, () -> resume(gid));
        }
    }

    /** Any other pause has to end without help. */
    private static boolean wasPausedByOperator(Transaction transaction) {
        Command.OperatorAction last = Command.OperatorAction.RESUME;
        for (Transaction.Audit line : transaction.audit()) {
            if (line.action() == Command.OperatorAction.PAUSE || line.action() == Command.OperatorAction.RESUME) {
                last = line.action();
            }
        }
        return last == Command.OperatorAction.PAUSE;
    }
}
