package io.holdfast.simulator;

import io.holdfast.api.Decision;
import io.holdfast.api.Operation;
import io.holdfast.core.Branch;
import io.holdfast.core.Command;
import io.holdfast.core.Payload;
import io.holdfast.core.Reply;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator.TransactionView;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Carries requests of applications and operators to some node, and its answers back; records both. */
final class Requests {

    private final World world;
    private final Machines machines;
    private final Recorder recorder = new Recorder();
    /** The node that answered last: most requests go there first. */
    private int lastAnswered;

    /** The result of a query for a transaction; null if it is unknown. */
    record Found(@Nullable Transaction transaction) {}

    /** A request at a node; the second argument carries the answer back. */
    private interface Request {
        void arrive(Node node, Consumer<Runnable> answer);
    }

    Requests(World world, Machines machines) {
        this.world = world;
        this.machines = machines;
    }

    /** Sends a command to some node; {@code then} may never be called, or more than once. */
    void submit(RandomGenerator random, Command command, Consumer<Reply> then) {
        toSomeNode(random, (node, answer) -> {
            // Each copy that arrives is a separate request.
            Consumer<Reply> recorded = recorder.sent(command);
            answered(node.engine.submit(command), reply -> {
                recorded.accept(reply);
                if (reply instanceof Reply.Done done
                        && (command instanceof Command.Decide || command instanceof Command.Resolve)
                        && done.transaction().gid().hashCode() % 2 == 0) {
                    answered(node.engine.whenDelivered(done.transaction()), this::checkDelivery);
                }
                answer.accept(() -> then.accept(reply));
            });
        });
    }

    /** Asks some node for a transaction; {@code then} may never be called, or more than once. */
    void find(RandomGenerator random, String gid, Consumer<Found> then) {
        toSomeNode(random, (node, answer) -> {
            Transaction asked = world.truth.find(gid);
            Consumer<@Nullable Transaction> recorded = recorder.asked(gid);
            answered(node.engine.find(gid), view -> {
                Transaction found = view == null ? null : view.transaction();
                recorded.accept(found);
                if (view != null && view.transaction().isPrepared() && view.unreadable().isEmpty()) {
                    checkPayloads(view);
                }
                world.truth.isNoOlder(found, asked, gid, "node " + node.number);
                answer.accept(() -> then.accept(new Found(found)));
            });
        });
    }

    private void checkDelivery(@Nullable Transaction told) {
        if (told != null && !told.state().isFinished()) {
            for (Branch branch : told.branches()) {
                Violation.unless(
                        branch.progress(Operation.CONFIRM) == Branch.Progress.DONE
                                || world.participants.hasConfirmed(told.gid(), branch.branchId()),
                        "G6 %s is reported as delivered before the Confirm of %s", told.gid(), branch.branchId());
            }
        }
    }

    /** A resumed workflow replays these payloads as the results of its steps. */
    private static void checkPayloads(TransactionView view) {
        List<Branch> branches = view.transaction().branches();
        for (int i = 0; i < branches.size(); i++) {
            Violation.unless(branches.get(i).hasPayload(Payload.of(view.bodies().get(i))),
                    "G4 the payload of %s/%s is lost",
                    view.transaction().gid(), branches.get(i).branchId());
        }
    }

    /** Reports what callbacks throw: a future would swallow it, and a failed check with it. */
    private <T extends @Nullable Object> void answered(CompletableFuture<T> future, Consumer<T> then) {
        var unused = future.whenComplete((answer, error) -> {
            if (error == null) {
                try {
                    then.accept(answer);
                } catch (Violation | RuntimeException e) {
                    world.broken(e);
                }
            }
        });
    }

    private void toSomeNode(RandomGenerator random, Request request) {
        int number = random.nextInt(4) > 0 ? lastAnswered : random.nextInt(machines.count());
        world.network.carry(Network.APPLICATIONS, number, () -> {
            Node node = machines.get(number).node;
            if (node == null) {
                lastAnswered = (number + 1) % machines.count();
                return;
            }
            node.receive(() -> request.arrive(node, home -> {
                Violation.unless(node.isAlive() && !node.isPaused(), "node %s answers although it does not run",
                        number);
                lastAnswered = number;
                world.network.carry(number, Network.APPLICATIONS, home);
            }));
        });
    }

    /** An owner has put its decision into the response to a callback. */
    void callbackAnswered(String gid, Decision decision) {
        recorder.callbackAnswered(gid, decision);
    }

    /** Checks that some order of all requests explains all answers. */
    void judge() {
        recorder.judge();
    }
}
