package io.holdfast.simulator;

import io.holdfast.api.Decision;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Participants.Result;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The owner of a message or a prepared TCC. A marker in its database records whether its local transaction has committed. */
final class SimSender implements SimOwner {

    private static final int MAX_WORK_MILLIS = 1_000;
    /** Longer than the deadline and the wait for the callback. */
    private static final int MAX_STALL_MILLIS = 10_000;
    private static final int STALLED_ONE_IN = 4;
    private static final int SESSION_LOST_ONE_IN = 4;
    private static final int ROLLBACK_ONE_IN = 4;
    private static final int UNREPORTED_ONE_IN = 4;

    private final World world;
    private final Requests requests;
    private final SimTransaction plan;
    private final RandomGenerator random;
    private @Nullable Decision marker;
    private boolean wasCalledBack;
    private int openTransactions;

    SimSender(World world, Requests requests, SimTransaction plan) {
        this.world = world;
        this.requests = requests;
        this.plan = plan;
        this.random = world.streams.of("owner " + plan.number);
    }

    @Override
    public void start(Transaction prepared) {
        if (!world.faults.strikes(Fault.CLIENT_DIES)) {
            openTransactions++;
            int maxMillis = random.nextInt(STALLED_ONE_IN) == 0 ? MAX_STALL_MILLIS : MAX_WORK_MILLIS;
            world.schedule.after(random.nextInt(maxMillis), this::endLocalTransaction);
        }
    }

    private void endLocalTransaction() {
        openTransactions--;
        Decision decision = mark(random.nextInt(ROLLBACK_ONE_IN) == 0 ? Decision.CANCEL : Decision.CONFIRM);
        if (random.nextInt(UNREPORTED_ONE_IN) == 0) {
            world.say("the owner of " + plan.gid + " crashes before it reports " + decision);
            return;
        }
        new RetryingCaller(world, requests, plan, random).resolve(plan.resolve(decision, ""));
    }

    /** The first marker counts, so a callback that overtakes the commit makes it fail. */
    private Decision mark(Decision wanted) {
        if (marker == null) {
            marker = wanted;
            world.say("the owner of " + plan.gid + " stores the marker " + wanted);
        }
        return marker;
    }

    @Override
    public Result callback() {
        if (marker == null && openTransactions > 0 && random.nextInt(SESSION_LOST_ONE_IN) > 0) {
            return new Result.Ongoing("the marker is locked");
        }
        Decision decision = mark(Decision.CANCEL);
        if (!wasCalledBack) {
            wasCalledBack = true;
            requests.callbackAnswered(plan.gid, decision);
        }
        return decision == Decision.CONFIRM ? new Result.Success(false) : new Result.Failure("rolled back");
    }

    @Override
    public void check(Transaction durable) {
        Decision decision = durable.state().decision();
        boolean isCancelledBeforePrepare = decision == Decision.CANCEL && durable.callback() == null && marker == null;
        Violation.unless(decision == null || decision == marker || isCancelledBeforePrepare,
                "G2 %s is %s, but the marker of its owner is %s", plan.gid, durable.state(),
                marker == null ? "absent" : marker);
    }

    @Override
    public long delayMillis() {
        return plan.delayMillis;
    }
}
