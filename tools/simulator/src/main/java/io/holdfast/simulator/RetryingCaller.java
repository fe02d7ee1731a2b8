package io.holdfast.simulator;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.State;
import io.holdfast.core.Command;
import io.holdfast.core.Reply;
import io.holdfast.core.Transaction;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** Sends the commands of one application process, one at a time, and repeats each until it has a definite reply. */
final class RetryingCaller {

    static final int TIMEOUT_MILLIS = 2_000;

    private final World world;
    private final Requests requests;
    private final RandomGenerator random;
    private final boolean needsNewerRules;
    private int attempt;

    RetryingCaller(World world, Requests requests, SimTransaction plan, RandomGenerator random) {
        this(world, requests, random, plan.hasOwner() || plan.isImported || plan.begin().order().reversed());
    }

    RetryingCaller(World world, Requests requests, RandomGenerator random, boolean needsNewerRules) {
        this.world = world;
        this.requests = requests;
        this.random = random;
        this.needsNewerRules = needsNewerRules;
    }

    void send(Command command, Consumer<Reply> then) {
        int mine = ++attempt;
        world.schedule.after(TIMEOUT_MILLIS, () -> {
            if (mine == attempt) {
                send(command, then);
            }
        });
        requests.submit(random, command, reply -> {
            if (mine != attempt || reply instanceof Reply.Refused refused && refused.code() == ErrorCode.OVERLOADED) {
                return;
            }
            if (reply instanceof Reply.Refused refused
                    && (refused.code() == ErrorCode.NO_LEADER || refused.code() == ErrorCode.UNSUPPORTED)
                    && needsNewerRules) {
                // The command needs newer rules. In a real cluster, the server activates them.
                requests.submit(random, new Command.Activate(world.supportedRules()), activated -> {
                });
                return;
            }
            attempt++;
            if (reply instanceof Reply.Done done) {
                world.truth.acknowledged(done.transaction());
            }
            then.accept(reply);
        });
    }

    /** Reports the owner's decision, which must be accepted unless an operator has settled the transaction. */
    void resolve(Command.Resolve resolve) {
        send(resolve, reply -> {
            if (reply instanceof Reply.Refused refused) {
                Transaction known = refused.transaction();
                Violation.unless(known != null && known.state() == State.SETTLED_BY_HAND,
                        "G7 the decision of the owner of %s is refused with %s", resolve.gid(), refused.code());
            } else {
                world.truth.toldOutcome(resolve.gid(), resolve.decision());
            }
        });
    }
}
