package io.holdfast.simulator;

import io.holdfast.api.Decision;
import io.holdfast.core.Command;
import io.holdfast.core.RecoveryDirection;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Participants.Result;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The end of a Saga that runs in its owner. It can recover in only one direction, which need not be the one that it reported first. */
final class SimStateMachine {

    private final World world;
    private final Requests requests;
    private final String gid;
    private final RandomGenerator random;
    private @Nullable RecoveryDirection possible;
    private @Nullable Decision end;

    SimStateMachine(World world, Requests requests, String gid, RandomGenerator random) {
        this.world = world;
        this.requests = requests;
        this.gid = gid;
        this.random = random;
    }

    /** Its first run stops without an end, and may report a direction. */
    void interrupt() {
        possible = drawDirection();
        if (random.nextBoolean()) {
            report(drawDirection());
        }
    }

    private RecoveryDirection drawDirection() {
        return random.nextBoolean() ? RecoveryDirection.FORWARD : RecoveryDirection.BACKWARD;
    }

    private void report(RecoveryDirection direction) {
        requests.submit(random, new Command.Recover(gid, direction), reply -> {
        });
    }

    void end(Decision decision) {
        end = decision;
        if (decision == Decision.CANCEL) {
            world.resources.databases.compensate(gid);
        }
    }

    /** Handles one callback, which may be late or a duplicate. */
    Result recover(RecoveryDirection asked) {
        if (end == null) {
            if (possible == null) {
                return new Result.Ongoing("running");
            }
            if (asked != possible && asked != RecoveryDirection.AFTER_TIMEOUT) {
                world.truth.resourceCounts.add(ResourceCase.DIRECTION_CHANGED);
                report(possible);
                return new Result.Ongoing("the state machine changes its direction");
            }
            end(possible == RecoveryDirection.FORWARD ? Decision.CONFIRM : Decision.CANCEL);
        }
        requests.callbackAnswered(gid, Objects.requireNonNull(end));
        return end == Decision.CONFIRM ? new Result.Success(false) : new Result.Failure("compensated");
    }

    void judge(Transaction durable) {
        Violation.unless(durable.state().decision() == end, "G2 %s is %s, but its state machine has reached %s", gid,
                durable.state(), end);
    }
}
