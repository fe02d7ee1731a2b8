package io.holdfast.simulator;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.State;
import io.holdfast.core.Command;
import io.holdfast.core.Reply;
import io.holdfast.core.Transaction;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** Registers one branch of a resource, and waits for its locks. */
final class BranchRegistration {

    private static final int MAX_POLL_MILLIS = 300;
    private static final int REPEATS_ONE_IN = 8;

    private final World world;
    private final Requests requests;
    private final RandomGenerator random;
    private final Command.Enlist enlist;
    private final Consumer<Boolean> then;
    private int queries;

    /** @param then called once, with whether the client was told that the branch is registered */
    BranchRegistration(World world, Requests requests, RandomGenerator random, Command.Enlist enlist,
            Consumer<Boolean> then) {
        this.world = world;
        this.requests = requests;
        this.random = random;
        this.enlist = enlist;
        this.then = then;
    }

    void send() {
        new RetryingCaller(world, requests, random, true).send(enlist, reply -> {
            if (reply instanceof Reply.Done done) {
                seen(done.transaction());
                return;
            }
            if (reply instanceof Reply.Refused refused) {
                Violation.unless(refused.code() == ErrorCode.WRONG_STATE, "G7 branch %s of %s is refused with %s",
                        enlist.branch().branchId(), enlist.gid(), refused.code());
            }
            end(false);
        });
    }

    private void seen(Transaction transaction) {
        String branchId = enlist.branch().branchId();
        if (transaction.lockRequest(branchId) == null) {
            end(transaction.state() == State.TRYING && transaction.branch(branchId) != null);
        } else {
            world.schedule.after(1 + random.nextInt(MAX_POLL_MILLIS),
                    random.nextInt(REPEATS_ONE_IN) == 0 ? this::send : this::query);
        }
    }

    private void query() {
        int mine = ++queries;
        world.schedule.after(RetryingCaller.TIMEOUT_MILLIS, () -> {
            if (mine == queries) {
                query();
            }
        });
        requests.find(random, enlist.gid(), found -> {
            if (mine == queries) {
                queries++;
                seen(Objects.requireNonNull(found.transaction()));
            }
        });
    }

    private void end(boolean isRegistered) {
        if (world.trace.isOn()) {
            world.say(enlist.gid() + "/" + enlist.branch().branchId() + (isRegistered ? " gets " : " does not get ")
                    + enlist.resource().id() + " " + HotRow.of(enlist.resource().locks()));
        }
        then.accept(isRegistered);
    }
}
