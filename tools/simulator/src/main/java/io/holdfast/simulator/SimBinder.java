package io.holdfast.simulator;

import io.holdfast.api.internal.BranchAddress;
import io.holdfast.core.Command;
import io.holdfast.core.Reply;
import java.util.random.RandomGenerator;

/** Instances of services that bind a branch to different databases and routes, racing with each other, its calls and the decision. */
final class SimBinder {

    private static final int RIVALS = 2;
    private static final int MAX_DELAY_MILLIS = 60;

    private final World world;
    private final Requests requests;
    private final RandomGenerator random;

    SimBinder(World world, Requests requests, RandomGenerator random) {
        this.world = world;
        this.requests = requests;
        this.random = random;
    }

    /** A branch has been registered. */
    void race(SimTransaction deal, int index) {
        for (int i = 0; deal.hasBranchAddresses() && i < RIVALS; i++) {
            BranchAddress address = deal.address(index).withFence("db-" + random.nextInt(2))
                    .withRoute(random.nextBoolean() ? "" : "tenant-" + i);
            Command.Bind bind = new Command.Bind(deal.gid, SimTransaction.branchId(index), address.toString());
            world.schedule.after(random.nextInt(MAX_DELAY_MILLIS), () -> requests.submit(random, bind, reply -> {
                if (reply instanceof Reply.Done done) {
                    world.truth.toldAddress(deal.gid, bind.branchId(), bind.recordedIn(done.transaction()));
                }
            }));
        }
    }
}
