package io.holdfast.simulator;

import io.holdfast.api.Decision;
import io.holdfast.api.ErrorCode;
import io.holdfast.core.Branch;
import io.holdfast.core.Command;
import io.holdfast.core.KindTerms;
import io.holdfast.core.Payload;
import io.holdfast.core.Reply;
import io.holdfast.core.Transaction;
import io.holdfast.core.WorkflowStep;
import io.holdfast.core.WorkflowStep.Phase;
import io.holdfast.engine.Participants.Result;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The owner of a workflow. Runs crash and overlap, and a step can have a different outcome in each run. */
final class SimWorkflow implements SimOwner {

    private static final int MAX_RUNS = 2;
    private static final int SECOND_RUN_ONE_IN = 4;
    private static final int FAILURE_ONE_IN = 6;

    private final World world;
    private final Requests requests;
    private final SimTransaction plan;
    private final RandomGenerator random;
    private int runs;
    private @Nullable End end;

    /** The decision and return value that a run has reached. */
    private record End(Decision decision, String result) {}

    SimWorkflow(World world, Requests requests, SimTransaction plan) {
        this.world = world;
        this.requests = requests;
        this.plan = plan;
        this.random = world.streams.of("owner " + plan.number);
    }

    @Override
    public void start(Transaction prepared) {
        new Run().act(prepared, 0, "");
        if (random.nextInt(SECOND_RUN_ONE_IN) == 0) {
            new Run().act(prepared, 0, "");
        }
    }

    /** The response is arbitrary, because it must not decide the workflow. */
    @Override
    public Result callback() {
        if (runs >= MAX_RUNS) {
            return new Result.Ongoing("running");
        }
        new Run().resume();
        return random.nextBoolean() ? new Result.Success(false) : new Result.Failure("interrupted");
    }

    @Override
    public void check(Transaction durable) {
        Decision decision = durable.state().decision();
        if (decision != null) {
            End stored = new End(decision, ((KindTerms.Workflow) durable.terms().kindTerms()).result());
            Violation.unless(stored.equals(end), "G2 %s has %s, but its owner has reached %s", plan.gid, stored,
                    end == null ? "no end" : end);
        }
    }

    @Override
    public long delayMillis() {
        return 0;
    }

    /** Does not use the product's search, which would share its bugs. */
    private static @Nullable Branch firstRecord(Transaction workflow, String id, Phase phase) {
        for (Branch branch : workflow.branches()) {
            WorkflowStep step = Objects.requireNonNull(branch.step());
            if (step.id().equals(id) && step.phase() == phase) {
                return branch;
            }
        }
        return null;
    }

    /** A record is acknowledged if it equals the first durable one, and is a conflict if it differs. */
    private void checkReply(Command.RecordStep record, Reply reply) {
        Transaction durable = Objects.requireNonNull(world.truth.find(plan.gid));
        WorkflowStep step = record.step();
        Branch first = firstRecord(durable, step.id(), step.phase());
        boolean counts = first != null && step.equals(first.step())
                && first.payloadBytes() == record.result().sizeBytes();
        if (reply instanceof Reply.Refused refused) {
            Violation.unless(
                    refused.code() == ErrorCode.BRANCH_CONFLICT ? first != null && !counts : !durable.isPrepared(),
                    "G7 step %s of %s is refused with %s", step.name(), plan.gid, refused.code());
        } else {
            Violation.unless(counts, "G7 step %s of %s was acknowledged, but is not the first durable record",
                    step.name(), plan.gid);
        }
    }

    /** One execution. It replays the steps that were recorded when it started. The size of a payload stands for its value. */
    private final class Run {

        private final RetryingCaller caller = new RetryingCaller(world, requests, plan, random);

        Run() {
            runs++;
        }

        void resume() {
            caller.send(plan.begin(), reply -> act(((Reply.Done) reply).transaction(), 0, ""));
        }

        void act(Transaction atStart, int index, String result) {
            if (index == plan.branchCount) {
                finish(new End(Decision.CONFIRM, result));
                return;
            }
            String id = SimTransaction.branchId(index);
            Branch recorded = firstRecord(atStart, id, Phase.ACTION);
            WorkflowStep step = recorded == null
                    ? new WorkflowStep(id, Phase.ACTION, random.nextInt(FAILURE_ONE_IN) != 0)
                    : Objects.requireNonNull(recorded.step());
            int value = recorded == null ? random.nextInt(2) : recorded.payloadBytes();
            Runnable next = step.succeeded()
                    ? () -> act(atStart, index + 1, result + value)
                    : () -> rollBack(index - 1);
            if (recorded == null) {
                record(step, value, next);
            } else {
                next.run();
            }
        }

        private void rollBack(int index) {
            if (index < 0) {
                finish(new End(Decision.CANCEL, ""));
            } else {
                record(new WorkflowStep(SimTransaction.branchId(index), Phase.ROLLBACK, true), 0,
                        () -> rollBack(index - 1));
            }
        }

        private void record(WorkflowStep step, int value, Runnable next) {
            Command.RecordStep record = new Command.RecordStep(plan.gid, step, Payload.of(new byte[value]));
            caller.send(record, reply -> {
                checkReply(record, reply);
                if (reply instanceof Reply.Done && !world.faults.strikes(Fault.CLIENT_DIES)) {
                    next.run();
                } else {
                    world.say("a run of " + plan.gid + " stops at step " + step.name());
                    runs--;
                }
            });
        }

        private void finish(End reached) {
            Violation.unless(end == null || end.equals(reached), "G7 runs of %s have reached %s and %s", plan.gid, end,
                    reached);
            end = reached;
            caller.resolve(plan.resolve(reached.decision(), reached.result()));
        }
    }
}
