package io.holdfast.simulator;

import io.holdfast.api.Operation;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Participants;
import io.holdfast.engine.Participants.Call;
import io.holdfast.engine.Participants.Result;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The port to participants for one node process. A call goes to the worker with the most free slots. If there is no
 * worker, the node makes the call itself, unless workers are required. It does the same as the server's pool, on one
 * thread.
 */
final class SimPool implements Participants {

    /** The dispatcher learns of a decision slightly later than the core. */
    private static final int MAX_LATE_CALLBACKS = 3;

    private final World world;
    private final Node node;
    private final List<SimSession> sessions = new ArrayList<>();
    private final Map<String, Integer> lateCallbacks = new HashMap<>();
    private Runnable thereIsRoom = () -> {
    };

    SimPool(World world, Node node) {
        this.world = world;
        this.node = node;
    }

    /** Workers do not call resources, which are connected to the nodes. */
    @Override
    public void callFor(Transaction transaction, Call call, Consumer<Result> whenDone) {
        if (!transaction.hasResources()) {
            call(call, whenDone);
            return;
        }
        if (transaction.isPrepared()) {
            checkUndecided(call.gid());
        }
        world.resources.call(node.number, transaction, call, result -> node.receive(() -> whenDone.accept(result)));
    }

    @Override
    public void call(Call call, Consumer<Result> whenDone) {
        Violation.unless(node.isAlive() && !node.isPaused(), "node %s calls although it does not run", node.number);
        if (call.operation() == Operation.CONFIRM) {
            world.truth.checkDue(call.gid(), node.latestWallMillis());
        } else if (SimOwner.CALLBACK_IDS.contains(call.branchId())) {
            checkUndecided(call.gid());
        }
        SimSession session = freest();
        if (session != null) {
            world.participants.mayLeave(call);
            session.give(call, whenDone);
        } else if (ownCalls()) {
            world.participants.make(node.number, "node " + node.number, call,
                    result -> node.receive(() -> whenDone.accept(result)));
        } else {
            whenDone.accept(new Result.HandedBack());
        }
    }

    private void checkUndecided(String gid) {
        Transaction known = node.engine.core().find(gid);
        if (known == null || !known.isPrepared()) {
            Violation.unless(lateCallbacks.merge(gid, 1, Integer::sum) <= MAX_LATE_CALLBACKS,
                    "G3 node %s keeps calling the owner of %s after the decision", node.number, gid);
        }
    }

    private @Nullable SimSession freest() {
        SimSession freest = null;
        for (SimSession session : sessions) {
            if (session.free() > (freest == null ? 0 : freest.free())) {
                freest = session;
            }
        }
        return freest;
    }

    private boolean ownCalls() {
        return !world.crew.required() && sessions.stream().noneMatch(SimSession::isLive);
    }

    @Override
    public int room() {
        int room = sessions.stream().mapToInt(SimSession::free).sum();
        return room == 0 && ownCalls() ? Integer.MAX_VALUE : room;
    }

    @Override
    public void whenThereIsRoom(Runnable told) {
        thereIsRoom = told;
    }

    void join(SimSession session) {
        sessions.add(session);
        changed();
    }

    void leave(SimSession session) {
        if (sessions.remove(session)) {
            changed();
        }
    }

    /** A worker is heard again, or no longer. */
    void changed() {
        node.receive(thereIsRoom);
    }
}
