package io.holdfast.delivery.worker;

import io.holdfast.admission.settings.LiveSettings;
import io.holdfast.api.internal.BranchAddress;
import io.holdfast.auth.Principal;
import io.holdfast.core.Attributes;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.Participants;
import io.holdfast.engine.dispatch.CallQueue;
import io.holdfast.rpc.v1.WorkerResult;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Distributes calls to workers: each call goes to the worker with the most free slots. While there is no worker, this process makes the
 * calls itself. If workers are required, calls wait for one, and decisions are still taken.
 * <p>
 * Thread-safe. Leases are kept in memory only: a new leader owes the same calls again.
 */
public final class WorkerPool implements Participants {

    /** Each call compares all of them. */
    private static final int MOST_WORKERS = 2_048;
    private static final Result PAUSED = new Result.Unknown(Trouble.NOT_ALLOWED,
            "participant calls are suspended, because the server was started with --paused");

    private final Participants own;
    private final boolean required;
    private final List<WorkerSession> sessions = new CopyOnWriteArrayList<>();
    private final ConnectedServices services = new ConnectedServices();
    private final AtomicLong lostCalls = new AtomicLong();
    private final AtomicLong handedBack = new AtomicLong();
    private final AtomicLong silentWorkers = new AtomicLong();
    private volatile Runnable thereIsRoom = () -> {
    };
    private volatile Supplier<String> group = () -> "";
    private volatile Map<String, Integer> concurrencyLimits = Map.of();
    private volatile Consumer<Map<String, CallQueue>> queueListener = queues -> {
    };
    private volatile boolean isPaused;

    /**
     * The load of a worker, for people and for scaling.
     *
     * @param name         the name that it has given itself
     * @param slots        how many calls it makes at the same time
     * @param taken        how many of these slots are in use
     * @param cpuLoad      0 to 1; negative if unknown
     * @param silentMillis since it was last heard
     * @param isLeaving    whether it accepts no more calls
     */
    public record WorkerFigures(String name, int slots, int taken, double cpuLoad, long silentMillis,
            boolean isLeaving) {}

    /**
     * @param own      makes calls in this process
     * @param required whether calls wait for a worker rather than being made in this process
     */
    public WorkerPool(Participants own, boolean required) {
        this.own = own;
        this.required = required;
    }

    /** Refuses every later call, whether this process, a worker or a connected service would get it. */
    public void pause() {
        isPaused = true;
    }

    /** Applies the tenants, branch reservations and concurrency limits of the settings, now and after each change. */
    public void follow(LiveSettings settings) {
        if (settings.isConfigured()) {
            settings.onChange(current -> {
                services.configure(current);
                concurrencyLimits = current.participantLimits();
                thereIsRoom.run();
            });
        }
    }

    StreamPolicy policy() {
        return services.policy();
    }

    @Override
    public String tenant(Transaction transaction) {
        return services.policy().tenantOf(transaction.gid());
    }

    @Override
    public Map<String, Integer> concurrencyLimits() {
        return concurrencyLimits;
    }

    @Override
    public int slots(Transaction transaction, String url) {
        return services.slots(transaction, url);
    }

    @Override
    public void queuesSampled(Map<String, CallQueue> queues) {
        Map<String, CallQueue> all = new HashMap<>(queues);
        all.replaceAll((name, queue) -> queue.plus(services.waitingIn(name)));
        queueListener.accept(all);
    }

    /** Reports the dispatcher's samples, including the calls that wait here for a slot. */
    public void reportQueuesTo(Consumer<Map<String, CallQueue>> listener) {
        queueListener = listener;
    }

    /** The {@link CallQueue#name} for a call of this transaction. */
    public String queueName(String gid, Attributes attributes, String url) {
        return services.queueName(gid, attributes, url);
    }

    @Override
    public String partition(Transaction transaction, String url) {
        return services.partition(transaction, url);
    }

    @Override
    public void call(Call call, Consumer<Result> whenDone) {
        route(call, Attributes.NONE, whenDone);
    }

    @Override
    public void callFor(Transaction transaction, Call call, Consumer<Result> whenDone) {
        route(call, StreamPolicy.deliveryAttributes(transaction), whenDone);
    }

    private void route(Call call, Attributes attributes, Consumer<Result> whenDone) {
        if (isPaused) {
            whenDone.accept(PAUSED);
            return;
        }
        if (BranchAddress.hasScheme(call.url())) {
            services.call(call, attributes, new Reported(whenDone));
            return;
        }
        WorkerSession session = freest(call);
        if (session != null) {
            session.give(call, new Reported(whenDone));
        } else if (ownCalls()) {
            own.call(call, whenDone);
        } else if (sessions.stream().anyMatch(one -> one.free() > 0 && !one.canMake(call))) {
            whenDone.accept(new Result.Unknown(Trouble.WORKER_LOST,
                    "the available workers are too old to make a commit check: upgrade them"));
        } else {
            whenDone.accept(new Result.HandedBack());
        }
    }

    /**
     * Calls the Try of a branch at a service that does it.
     *
     * @param whenDone gets the answer as the service has sent it
     */
    public void callTry(Call call, Attributes attributes, CallListener whenDone) {
        if (isPaused) {
            whenDone.ended(PAUSED);
        } else {
            services.call(call, attributes, whenDone);
        }
    }

    /** Sets where the fences of branches are recorded before they run. */
    public void recordFencesIn(Coordinator coordinator) {
        services.recordIn(coordinator);
    }

    /** Decorates a caller's coordinator, so that the branches it records reach the right instances. */
    public Coordinator admitBranches(Coordinator next, Principal caller) {
        return new BranchAdmission(next, services, caller);
    }

    /** Finds the session with the most free slots and reserves one; null if there is none. */
    private @Nullable WorkerSession freest(Call call) {
        while (true) {
            WorkerSession freest = null;
            int most = 0;
            for (WorkerSession session : sessions) {
                int free = session.free();
                if (free > most && session.canMake(call)) {
                    most = free;
                    freest = session;
                }
            }
            if (freest == null || freest.take()) {
                return freest;
            }
        }
    }

    /** Tells the engine how a call has ended. */
    private record Reported(Consumer<Result> whenDone) implements CallListener {
        @Override
        public void answered(WorkerResult answer) {
            whenDone.accept(WireCalls.result(answer));
        }

        @Override
        public void ended(Result result) {
            whenDone.accept(result);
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
        if (isPaused) {
            // The dispatcher then starts nothing. A refused call would count against the retry limit of a Saga.
            return 0;
        }
        long room = 0;
        for (WorkerSession session : sessions) {
            room += session.free();
        }
        return room == 0 && ownCalls() ? own.room() : (int) Math.min(Integer.MAX_VALUE, room);
    }

    @Override
    public void whenThereIsRoom(Runnable told) {
        thereIsRoom = told;
        own.whenThereIsRoom(told);
    }

    @Override
    public void whenReachable(BiConsumer<String, String> told) {
        services.whenReachable(told);
    }

    /** The branches that connected services do, with the number of their instances that serve a tenant; null counts all. */
    public Map<String, Integer> branches(@Nullable String tenant) {
        return services.branches(tenant);
    }

    /** The connected instances that may serve a tenant; all for null. */
    public List<InstanceView> instances(@Nullable String tenant) {
        return services.instances(tenant);
    }

    public WorkflowSteps workflowSteps() {
        return new WorkflowSteps(services);
    }

    Map<String, Integer> waitingByBranch() {
        return services.waitingByBranch();
    }

    Map<String, Integer> slotsByBranch() {
        return services.slotsByBranch();
    }

    /** Makes this node part of a group. */
    public void belongTo(Supplier<String> id) {
        group = id;
    }

    /** The group to which this node belongs; empty for none. */
    String group() {
        return group.get();
    }

    /** Returns whether there is room for another worker. */
    synchronized boolean join(WorkerSession session) {
        if (!session.branches().isEmpty()) {
            return services.join(session);
        }
        if (sessions.size() >= MOST_WORKERS) {
            return false;
        }
        sessions.add(session);
        thereIsRoom.run();
        return true;
    }

    void leave(WorkerSession session) {
        services.leave(session);
        if (sessions.remove(session)) {
            thereIsRoom.run();
        }
    }

    /** A worker or service has been welcomed. */
    void arrived(WorkerSession session) {
        if (!session.branches().isEmpty()) {
            services.arrived(session);
        }
        thereIsRoom.run();
    }

    /** A worker is heard again, or no longer heard. */
    void changed() {
        services.giveWaiting();
        thereIsRoom.run();
    }

    void callLost() {
        lostCalls.incrementAndGet();
    }

    void callHandedBack() {
        handedBack.incrementAndGet();
    }

    void workerSilent() {
        silentWorkers.incrementAndGet();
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

    /** Calls whose worker did not answer in time, since this process started. */
    public long lostCalls() {
        return lostCalls.get();
    }

    /** Calls that workers have returned without making them, since this process started. */
    public long handedBack() {
        return handedBack.get();
    }

    /** Connections that were closed because the worker was silent, since this process started. */
    public long silentWorkers() {
        return silentWorkers.get();
    }
}
