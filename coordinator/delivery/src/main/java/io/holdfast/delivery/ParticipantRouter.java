package io.holdfast.delivery;

import io.holdfast.admission.settings.LiveSettings;
import io.holdfast.admission.step.Chain;
import io.holdfast.api.internal.BranchAddress;
import io.holdfast.core.Attributes;
import io.holdfast.core.Command;
import io.holdfast.core.Reply;
import io.holdfast.core.Transaction;
import io.holdfast.delivery.branch.BranchAdmission;
import io.holdfast.delivery.branch.BranchDelivery;
import io.holdfast.delivery.branch.ConnectedServices;
import io.holdfast.delivery.branch.StreamPolicy;
import io.holdfast.delivery.stream.CallListener;
import io.holdfast.delivery.stream.SessionHost;
import io.holdfast.delivery.stream.StreamStatistics;
import io.holdfast.delivery.stream.WorkerSession;
import io.holdfast.delivery.worker.WorkerPool;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.Participants;
import io.holdfast.engine.dispatch.CallQueue;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Implements the engine's {@link Participants} port. A call to a {@code branch:} address goes to {@link BranchDelivery}, and any other to the
 * {@link WorkerPool}. Also assigns each new stream to one of the two. Thread-safe.
 */
public final class ParticipantRouter implements Participants, SessionHost {

    private static final Result PAUSED = new Result.Unknown(Trouble.NOT_ALLOWED,
            "participant calls are suspended, because the server was started with --paused");

    private final WorkerPool pool;
    private final ConnectedServices services = new ConnectedServices();
    private final BranchDelivery branchDelivery = new BranchDelivery(services);
    private final StreamStatistics statistics = new StreamStatistics();
    private volatile Runnable roomListener = () -> {
    };
    private volatile Consumer<Map<String, CallQueue>> queueListener = queues -> {
    };
    private volatile Supplier<String> group = () -> "";
    private volatile Map<String, Integer> concurrencyLimits = Map.of();
    private volatile boolean isPaused;

    /**
     * @param own             makes calls to URLs in this process
     * @param requiresWorkers whether such calls wait for a worker instead
     */
    public ParticipantRouter(Participants own, boolean requiresWorkers) {
        this.pool = new WorkerPool(own, requiresWorkers);
    }

    public WorkerPool pool() {
        return pool;
    }

    public ConnectedServices services() {
        return services;
    }

    public BranchDelivery branchDelivery() {
        return branchDelivery;
    }

    /** Refuses every later call, whether this process, a worker or a connected service would get it. */
    public void pause() {
        isPaused = true;
    }

    /** Applies the tenants, branch reservations and concurrency limits of the settings, now and after each change. */
    public void follow(LiveSettings settings) {
        if (settings.isConfigured()) {
            settings.onChange(current -> {
                branchDelivery.configure(current);
                services.configure(current);
                concurrencyLimits = current.participantLimits();
                roomListener.run();
            });
        }
    }

    /** Makes this node part of a group. */
    public void belongTo(Supplier<String> id) {
        group = id;
    }

    /** Sets where the fences of branches are recorded before they run. */
    public void recordFencesIn(Coordinator coordinator) {
        branchDelivery.recordIn(coordinator);
    }

    /** Reports the dispatcher's samples, including the calls that wait here for a slot. */
    public void reportQueuesTo(Consumer<Map<String, CallQueue>> listener) {
        queueListener = listener;
    }

    /** The admission step that makes the branches of a command reach the right instances. */
    public CompletableFuture<Reply> admitBranches(Command command, Chain chain) {
        return new BranchAdmission(chain, services).admit(command);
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
        } else if (BranchAddress.hasScheme(call.url())) {
            branchDelivery.call(call, attributes, CallListener.reportingTo(whenDone));
        } else {
            pool.call(call, whenDone);
        }
    }

    /**
     * Calls the Try of a branch at a service that implements it.
     *
     * @param whenDone gets the answer as the service has sent it
     */
    public void callTry(Call call, Attributes attributes, CallListener whenDone) {
        if (isPaused) {
            whenDone.ended(PAUSED);
        } else {
            branchDelivery.call(call, attributes, whenDone);
        }
    }

    @Override
    public int room() {
        // While paused the dispatcher starts nothing. A refused call would count against the retry limit of a Saga.
        return isPaused ? 0 : pool.room();
    }

    @Override
    public void whenThereIsRoom(Runnable listener) {
        roomListener = listener;
        pool.whenThereIsRoom(listener);
    }

    @Override
    public void whenReachable(BiConsumer<String, String> listener) {
        services.whenReachable(listener);
    }

    @Override
    public String tenant(Transaction transaction) {
        return services.policy().tenantOf(transaction.gid());
    }

    @Override
    public String partition(Transaction transaction, String url) {
        return services.partition(transaction, url);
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
        all.replaceAll((name, queue) -> queue.plus(branchDelivery.waitingIn(name)));
        queueListener.accept(all);
    }

    @Override
    public Policy policy() {
        return services.policy();
    }

    @Override
    public String group() {
        return group.get();
    }

    @Override
    public StreamStatistics statistics() {
        return statistics;
    }

    @Override
    public synchronized boolean join(WorkerSession session) {
        return session.hello().isService() ? services.join(session) : pool.join(session);
    }

    @Override
    public void arrived(WorkerSession session) {
        services.arrived(session);
        changed();
    }

    @Override
    public void changed() {
        branchDelivery.giveWaiting();
        roomListener.run();
    }

    @Override
    public void leave(WorkerSession session) {
        services.leave(session);
        pool.leave(session);
        changed();
    }
}
