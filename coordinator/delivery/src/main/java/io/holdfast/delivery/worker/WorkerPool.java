package io.holdfast.delivery.worker;

import io.holdfast.delivery.stream.CallListener;
import io.holdfast.delivery.stream.WorkerFigures;
import io.holdfast.delivery.stream.WorkerSession;
import io.holdfast.engine.Participants;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Distributes the calls to URLs: each goes to the worker with the most free slots. While there is no worker, this process makes the calls
 * itself. If workers are required, calls wait for one, and decisions are still taken.
 * <p>
 * Thread-safe. Leases are kept in memory only: a new leader owes the same calls again.
 */
public final class WorkerPool implements Participants {

    /** Each call compares all of them. */
    private static final int MAX_WORKERS = 2_048;

    private final Participants own;
    private final boolean required;
    private final List<WorkerSession> sessions = new CopyOnWriteArrayList<>();

    /**
     * @param own      makes calls in this process
     * @param required whether calls wait for a worker rather than being made in this process
     */
    public WorkerPool(Participants own, boolean required) {
        this.own = own;
        this.required = required;
    }

    @Override
    public void call(Call call, Consumer<Result> whenDone) {
        WorkerSession session = freest();
        if (session != null) {
            session.give(call, CallListener.reportingTo(whenDone));
        } else if (ownCalls()) {
            own.call(call, whenDone);
        } else {
            whenDone.accept(new Result.HandedBack());
        }
    }

    /** Finds the session with the most free slots and reserves one; null if there is none. */
    private @Nullable WorkerSession freest() {
        while (true) {
            WorkerSession freest = null;
            int most = 0;
            for (WorkerSession session : sessions) {
                int free = session.free();
                if (free > most) {
                    most = free;
                    freest = session;
                }
            }
            if (freest == null || freest.take()) {
                return freest;
            }
        }
    }

    /** Whether this process makes the calls itself. Workers that do not answer or are leaving do not count. */
    private boolean ownCalls() {
        if (required) {
            return false;
        }
        // Checked before each call; usually there is no worker here.
        for (WorkerSession session : sessions) {
            if (session.isLive()) {
                return false;
            }
        }
        return true;
    }

    @Override
    public int room() {
        int room = 0;
        for (WorkerSession session : sessions) {
            room += session.free();
        }
        return room == 0 && ownCalls() ? own.room() : room;
    }

    @Override
    public void whenThereIsRoom(Runnable listener) {
        own.whenThereIsRoom(listener);
    }

    /** Returns false if the pool is full. */
    public boolean join(WorkerSession session) {
        return sessions.size() < MAX_WORKERS && sessions.add(session);
    }

    public void leave(WorkerSession session) {
        sessions.remove(session);
    }

    /** Whether calls wait for a worker rather than being made in this process. */
    public boolean isRequired() {
        return required;
    }

    /** The workers that are connected. */
    public List<WorkerFigures> workers() {
        return sessions.stream().map(WorkerSession::figures).toList();
    }

    /** The number of calls that all workers can make at the same time. */
    public int slots() {
        return sessions.stream().mapToInt(session -> session.figures().slots()).sum();
    }

    /** The calls in progress at all workers. */
    public int taken() {
        return sessions.stream().mapToInt(session -> session.figures().taken()).sum();
    }
}
