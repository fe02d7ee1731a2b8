package io.holdfast.simulator;

import io.holdfast.api.Decision;
import io.holdfast.api.TransactionKind;
import io.holdfast.core.Command;
import io.holdfast.core.Reply;
import java.util.List;
import java.util.random.RandomGenerator;

/** A client that uses the gid of an XA or prepared transaction for a transaction of another kind. It must always be refused. */
final class ForeignClient {

    private static final int ACTIVE_ONE_IN = 2;
    private static final int MAX_DELAY_MILLIS = 1_500;

    private final World world;
    private final Requests requests;
    private final SimTransaction plan;
    private final RandomGenerator random;

    ForeignClient(World world, Requests requests, SimTransaction plan) {
        this.world = world;
        this.requests = requests;
        this.plan = plan;
        this.random = world.streams.of("foreign client " + plan.number);
    }

    /** May send one command. The kind of the transaction must be durable. */
    void interfere() {
        if (random.nextInt(ACTIVE_ONE_IN) == 0) {
            Command command = draw();
            world.schedule.after(random.nextInt(MAX_DELAY_MILLIS), () -> requests.submit(random, command,
                    reply -> Violation.unless(reply instanceof Reply.Refused, "G2 %s accepts a foreign %s", plan.gid,
                            command.getClass().getSimpleName())));
        }
    }

    private Command draw() {
        // A client that names no kind may decide an XA transaction.
        TransactionKind expected = plan.hasOwner() && random.nextBoolean() ? null : TransactionKind.TCC;
        return switch (random.nextInt(4)) {
            case 0 ->
                new Command.Register(plan.gid, plan.register(plan.branchCount).branches(), false, List.of(), expected);
            case 1 -> Command.Resolve.cancel(plan.gid,
                    plan.kind == SimTransaction.Kind.MESSAGE ? TransactionKind.WORKFLOW : TransactionKind.MESSAGE, "");
            default -> new Command.Decide(plan.gid, random.nextBoolean() ? Decision.CONFIRM : Decision.CANCEL, "",
                    List.of(), Command.CallChanges.NONE, List.of(), expected);
        };
    }
}
