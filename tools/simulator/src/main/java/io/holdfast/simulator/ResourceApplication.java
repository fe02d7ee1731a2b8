package io.holdfast.simulator;

import io.holdfast.api.Decision;
import io.holdfast.api.Mode;
import io.holdfast.api.TransactionKind;
import io.holdfast.core.Attributes;
import io.holdfast.core.BranchSpec;
import io.holdfast.core.CallPolicy;
import io.holdfast.core.Callback;
import io.holdfast.core.Command;
import io.holdfast.core.KindTerms;
import io.holdfast.core.Payload;
import io.holdfast.core.RecoveryDirection;
import io.holdfast.core.Reply;
import io.holdfast.core.Resource;
import io.holdfast.core.ResourceClient;
import io.holdfast.core.ResourceType;
import io.holdfast.core.SagaOrder;
import io.holdfast.core.lock.RowLocks;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** An application with one transaction whose branches are resources, mostly AT branches on the {@linkplain HotRow hot rows}. */
final class ResourceApplication {

    private static final CallPolicy POLICY = new CallPolicy(1_000, 200, 5_000, 500, 0);
    private static final ResourceClient CLIENT = new ResourceClient("shop", "", "10.0.0.1", 4711);
    private static final int STATE_MACHINE_ONE_IN = 6;
    private static final int SEQUENTIAL_ONE_IN = 5;
    private static final int PARALLEL_ONE_IN = 4;
    private static final int NO_WAIT_ONE_IN = 8;
    private static final int ROLLS_BACK_ONE_IN = 3;
    private static final int MAX_STEPS = 4;
    private static final int LOCK_ATTEMPTS = 3;
    private static final int MAX_WAIT_MILLIS = 2_000;
    private static final int MAX_THINK_MILLIS = 150;
    private static final int MAX_AMOUNT = 1_000_000;

    final String gid;
    private final World world;
    private final Requests requests;
    private final RandomGenerator random;
    private final RetryingCaller caller;
    private final ResourceOperator operator;
    private final @Nullable SimStateMachine machine;
    /** Most of its branches use this database, so that they meet. */
    private final String usualDatabase;
    private int branches;
    private int runningBranches;
    private boolean hasFailed;
    private boolean reportedXaFailure;

    ResourceApplication(World world, Requests requests, int number) {
        this.world = world;
        this.requests = requests;
        this.random = world.streams.of("resource application " + number);
        boolean isMachine = random.nextInt(STATE_MACHINE_ONE_IN) == 0;
        this.gid = (isMachine ? "machine-" : "managed-") + number;
        this.machine = isMachine ? new SimStateMachine(world, requests, gid, random) : null;
        this.caller = new RetryingCaller(world, requests, random, true);
        this.operator = new ResourceOperator(world, requests, gid, random);
        this.usualDatabase = drawDatabase();
    }

    /** @param onEnd called once, when its transaction has finished */
    void start(Runnable onEnd) {
        int timeoutMillis = 300 + random.nextInt(8_000);
        KindTerms terms = new KindTerms.Managed(random.nextInt(SEQUENTIAL_ONE_IN) == 0);
        if (machine != null) {
            world.resources.add(gid, machine);
            terms = new KindTerms.StateMachine(new Callback("seata:machine", timeoutMillis, "shop#group"),
                    RecoveryDirection.AFTER_TIMEOUT);
        }
        caller.send(new Command.Begin(gid, Mode.TCC, machine == null ? timeoutMillis : 0, POLICY, SagaOrder.SEQUENTIAL,
                Attributes.NONE, List.of()).as(terms), reply -> {
                    Violation.unless(reply instanceof Reply.Done, "G7 the begin of %s is refused: %s", gid, reply);
                    operator.watch(onEnd);
                    step(1 + random.nextInt(MAX_STEPS));
                });
    }

    private String drawDatabase() {
        return HotRow.DATABASES.get(random.nextInt(HotRow.DATABASES.size()));
    }

    private void step(int remaining) {
        if (world.faults.strikes(Fault.CLIENT_DIES)) {
            if (machine != null) {
                machine.interrupt();
            }
            return;
        }
        if (remaining == 0 || hasFailed) {
            decide(hasFailed || random.nextInt(ROLLS_BACK_ONE_IN) == 0 ? Decision.CANCEL : Decision.CONFIRM);
            return;
        }
        Runnable next = () -> {
            if (--runningBranches == 0) {
                world.schedule.after(random.nextInt(MAX_THINK_MILLIS), () -> step(remaining - 1));
            }
        };
        runningBranches = 1;
        switch (machine == null ? random.nextInt(8) : -1) {
            case 0 -> reserve(next);
            case 1 -> prepareXa(next);
            default -> updateRows(next);
        }
    }

    /** Parallel branches use different rows, as the locks of their database would enforce. */
    private void updateRows(Runnable next) {
        String database = random.nextInt(4) == 0 ? drawDatabase() : usualDatabase;
        List<HotRow> rows = new ArrayList<>(
                HotRow.ALL.stream().filter(row -> row.database().equals(database)).toList());
        Collections.shuffle(rows, random);
        if (random.nextInt(PARALLEL_ONE_IN) == 0) {
            runningBranches++;
            update(rows.subList(rows.size() - 1, rows.size()), LOCK_ATTEMPTS, next);
        }
        update(rows.subList(0, 1 + random.nextInt(2)), LOCK_ATTEMPTS, next);
    }

    private void update(List<HotRow> rows, int attempts, Runnable next) {
        RowLocks locks = HotRow.locks(rows, random.nextBoolean());
        Command.Enlist enlist = enlist(ResourceType.AT, locks.database(), locks, drawPayload());
        new BranchRegistration(world, requests, random, enlist, isRegistered -> {
            if (!isRegistered && attempts > 1) {
                world.schedule.after(random.nextInt(MAX_THINK_MILLIS), () -> update(rows, attempts - 1, next));
                return;
            }
            SimDatabases databases = world.resources.databases;
            if (!isRegistered || !databases.commit(gid, enlist.branch().branchId(), rows, drawAmount())) {
                hasFailed = true;
            } else if (world.faults.strikes(Fault.FOREIGN_WRITE)) {
                world.say("a foreign write changes " + rows.getFirst());
                databases.writeOutside(rows.getFirst(), drawAmount());
            }
            next.run();
        }).send();
    }

    private long drawAmount() {
        return 1 + random.nextLong(MAX_AMOUNT);
    }

    private Command.Enlist enlist(ResourceType type, String id, RowLocks locks, Payload payload) {
        String address = "seata:" + id;
        return new Command.Enlist(gid, new BranchSpec("b" + ++branches, address, address, payload),
                new Resource(type, id, CLIENT, locks, false),
                random.nextInt(NO_WAIT_ONE_IN) == 0 ? 0 : 1 + random.nextInt(MAX_WAIT_MILLIS));
    }

    /** A TCC branch that replaces its payload, and does so again at any later time. */
    private void reserve(Runnable next) {
        Command.Enlist enlist = enlist(ResourceType.TCC, "reserve", RowLocks.NONE, drawPayload());
        String branchId = enlist.branch().branchId();
        registerAndReport(enlist, new Command.Report(gid, branchId, Command.PhaseOne.UNCHANGED, drawPayload()), () -> {
            world.schedule.after(random.nextInt(4 * MAX_THINK_MILLIS), () -> requests.submit(random,
                    new Command.Report(gid, branchId, Command.PhaseOne.UNCHANGED, drawPayload()), reply -> {
                    }));
            next.run();
        });
    }

    /** Sizes often repeat, so that the size does not reveal an outdated payload. */
    private Payload drawPayload() {
        byte[] bytes = new byte[4 + random.nextInt(2)];
        random.nextBytes(bytes);
        return Payload.of(bytes);
    }

    private void prepareXa(Runnable next) {
        Command.Enlist enlist = enlist(ResourceType.XA, "ledger", RowLocks.NONE, Payload.EMPTY);
        Command.PhaseOne outcome = Command.PhaseOne.values()[random.nextInt(Command.PhaseOne.values().length)];
        registerAndReport(enlist, new Command.Report(gid, enlist.branch().branchId(), outcome, Payload.EMPTY), next);
    }

    private void registerAndReport(Command.Enlist enlist, Command.Report report, Runnable next) {
        new BranchRegistration(world, requests, random, enlist, isRegistered -> {
            if (isRegistered) {
                caller.send(report, reply -> {
                    reportedXaFailure |= report.outcome() == Command.PhaseOne.FAILED;
                    next.run();
                });
            } else {
                hasFailed = true;
                next.run();
            }
        }).send();
    }

    private void decide(Decision decision) {
        operator.interfere();
        if (machine == null) {
            caller.send(new Command.Conclude(gid, decision), reply -> {
                if (reply instanceof Reply.Done done) {
                    world.truth.toldOutcome(gid, reportedXaFailure ? Decision.CANCEL : decision);
                    world.truth.toldOutcome(gid, Objects.requireNonNull(done.transaction().state().decision()));
                }
            });
        } else if (random.nextBoolean()) {
            machine.interrupt();
        } else {
            machine.end(decision);
            caller.resolve(
                    new Command.Resolve(gid, TransactionKind.SAGA, decision, "", Command.CallChanges.NONE, 0, ""));
        }
    }
}
