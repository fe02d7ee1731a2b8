package io.holdfast.delivery.branch;

import io.holdfast.admission.settings.Settings;
import io.holdfast.api.Mode;
import io.holdfast.api.Operation;
import io.holdfast.api.internal.BranchAddress;
import io.holdfast.core.Attributes;
import io.holdfast.core.Command;
import io.holdfast.core.Reply;
import io.holdfast.delivery.stream.CallListener;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.Participants.Call;
import io.holdfast.engine.Participants.Result;
import io.holdfast.engine.Participants.Trouble;
import io.holdfast.engine.dispatch.CallQueue;
import io.holdfast.rpc.v1.WorkerResult;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Delivers calls to connected services. A call goes to the instance with the most free slots among those with the fence of its address.
 * While all of them are busy it waits, phase 2 ahead of Trys and actions. If the address of a Try or action has no fence, that of the chosen
 * instance is recorded first. Thread-safe.
 */
public final class BranchDelivery {

    /** How long a Try waits for a service that may connect in a moment; at most half of its time. */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final Executor SOON = CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS);

    private final ConnectedServices services;
    private final WaitingCalls waiting;
    private final Map<String, Integer> waitingByBranch = new ConcurrentHashMap<>();
    private final Map<String, CallQueue> waitingByQueue = new ConcurrentHashMap<>();
    private volatile @Nullable Coordinator coordinator;
    private volatile Map<String, BranchLimit> limits = Map.of();

    /** Everything that decides which slots a call can use. */
    private record Needs(Audience audience, @Nullable String fence, Operation operation) {}

    /** A call on its way to an instance. One thread at a time works on it. */
    private final class Delivery implements CallListener, WaitingCalls.Waiting {

        final Attributes attributes;
        final CallListener listener;
        /** When the time of the call is over: its caller has given it up then. */
        final long untilNanos;
        Call call;
        BranchAddress address;
        /** Selects the instances; empty for those without a fence, and null while none is chosen. */
        @Nullable
        String fence;
        /** Until when it waits for a service that may come. */
        long absentNanos;
        /** Skipped once after it has handed the call back. */
        @Nullable
        ServiceInstance sentTo;
        /** The limit against which the call in flight counts. */
        @Nullable
        BranchLimit permit;
        /** The {@link CallQueue#name} under which it is counted while it waits. */
        String queue = "";
        /** When it was last examined. */
        long examinedNanos;
        /** The policy under which it was queued. */
        StreamPolicy queuedUnder = services.policy();

        Delivery(Call call, BranchAddress address, Attributes attributes, CallListener listener) {
            this.attributes = attributes;
            this.listener = listener;
            this.untilNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(call.timeoutMillis());
            this.call = call;
            this.address = address;
            restart();
        }

        void restart() {
            long now = System.nanoTime();
            examinedNanos = now;
            fence = address.fence().isEmpty() ? null : address.fence();
            absentNanos = isTry() ? now + Math.min(PATIENCE_NANOS, (untilNanos - now) / 2) : now;
        }

        boolean isTry() {
            return call.operation() == Operation.TRY;
        }

        @Override
        public Needs needs() {
            queuedUnder = services.policy();
            return new Needs(audience(), fence, call.operation());
        }

        @Override
        public boolean isDue(long nowNanos) {
            return nowNanos - untilNanos >= 0 || queuedUnder != services.policy()
                    || nowNanos - absentNanos >= 0 && examinedNanos - absentNanos < 0;
        }

        @Override
        public boolean resume() {
            examinedNanos = System.nanoTime();
            boolean isGiven = give(this, offers(this));
            if (isGiven) {
                countWaiting(this, -1);
            }
            return isGiven;
        }

        @Override
        public boolean isPhaseOne() {
            return ServiceInstance.isPhaseOne(call.operation());
        }

        @Override
        public String tenant() {
            return services.policy().tenantOf(call.gid());
        }

        Audience audience() {
            return services.policy().audience(address.name(), call.gid(), attributes);
        }

        boolean acquirePermit() {
            BranchLimit limit = limits.get(address.name());
            if (limit != null && !limit.acquire(isTry())) {
                return false;
            }
            permit = limit;
            return true;
        }

        void releasePermit() {
            if (permit != null) {
                permit.release(isTry());
                permit = null;
            }
        }

        void fail(Trouble trouble, String why) {
            listener.ended(new Result.Unknown(trouble, why));
        }

        @Override
        public void answered(WorkerResult answer) {
            if (answer.hasHandedBack()) {
                ended(new Result.HandedBack());
            } else {
                releasePermit();
                listener.answered(answer);
            }
        }

        /** The engine repeats its own calls. A Try is repeated here. */
        @Override
        public void ended(Result result) {
            releasePermit();
            if (isTry() && result instanceof Result.HandedBack) {
                restart();
                // Not at once: instances without a lease would pass it back and forth.
                SOON.execute(() -> deliver(this));
            } else {
                listener.ended(result);
            }
        }
    }

    public BranchDelivery(ConnectedServices services) {
        this.services = services;
        this.waiting = new WaitingCalls(services::clearPhaseTwoPriority);
    }

    /** Applies the concurrency limits of branches. Called by one thread at a time. */
    public void configure(Settings settings) {
        limits = BranchLimit.of(settings, limits);
    }

    /** Sets where fences are recorded. Until then, calls that need it fail. */
    public void recordIn(Coordinator started) {
        coordinator = started;
    }

    /** The engine repeats a call of phase 2 as soon as a service is there. A Try fails if there is none. */
    public void call(Call call, Attributes attributes, CallListener listener) {
        BranchAddress address = BranchAddress.tryParse(call.url());
        if (address == null) {
            listener.ended(new Result.Unknown(Trouble.NOT_ALLOWED,
                    "the branch address is malformed; allowed: " + BranchAddress.SYNTAX));
        } else {
            deliver(new Delivery(call, address, attributes, listener));
        }
    }

    /** Gives calls that wait to instances that have become free. */
    public void giveWaiting() {
        waiting.resume();
    }

    public CallQueue waitingIn(String queue) {
        return waitingByQueue.getOrDefault(queue, new CallQueue(0, 0, 0));
    }

    public Map<String, Integer> waitingByBranch() {
        return new HashMap<>(waitingByBranch);
    }

    private BranchOffers offers(Delivery one) {
        return services.offers(one.address.name(), one.call.gid(), one.attributes);
    }

    private void countWaiting(Delivery one, int change) {
        waitingByQueue.merge(one.queue, new CallQueue(change, one.call.mode() == Mode.TCC ? 0 : change, 0),
                (before, added) -> before.waiting() + change == 0 ? null : before.plus(added));
        waitingByBranch.merge(one.address.name(), change,
                (before, added) -> before + added == 0 ? null : before + added);
    }

    private void deliver(Delivery one) {
        if (!give(one, offers(one))) {
            if (one.queue.isEmpty()) {
                one.queue = services.queueName(one.call.gid(), one.attributes, one.call.url());
            }
            countWaiting(one, 1);
            waiting.add(one);
        }
    }

    /** Returns false if it has to wait: every instance that does the branch is busy, or one may come in a moment. */
    private boolean give(Delivery one, BranchOffers all) {
        String fence = one.fence;
        BranchOffers offers = fence == null ? all : all.with(fence);
        if (System.nanoTime() - one.untilNanos >= 0) {
            one.fail(Trouble.TIMED_OUT, "every service that provides " + one.address.target() + " was busy");
            return true;
        }
        if (!offers.hasLiveInstance()) {
            boolean mayCome = !offers.instances().isEmpty() || services.mayConnectSoon(one.address.target());
            if (mayCome && System.nanoTime() - one.absentNanos < 0) {
                return false;
            }
            one.fail(Trouble.NOT_CONNECTED,
                    "no connected service provides " + one.address.target() + one.audience().describe()
                            + (all.hasLiveInstance()
                                    ? ": start one that uses the fence and database on which the branch began. Connected: "
                                            + all.describe()
                                    : ": start one, and check its holdfast.server setting"));
            return true;
        }
        if (fence != null) {
            return send(one, offers);
        }
        if (one.isPhaseOne()) {
            return chooseFence(one, offers);
        }
        new EachFence(offers.fences(), one.call.operation(), (each, listener) -> {
            Delivery part = new Delivery(one.call, one.address, one.attributes, listener);
            part.fence = each;
            deliver(part);
        }, one.listener).start();
        return true;
    }

    private boolean send(Delivery one, BranchOffers offers) {
        if (offers.hasCollision()) {
            one.fail(Trouble.UNEXPECTED_ANSWER, "branch " + offers.name()
                    + " is ambiguous: different services register different implementations with the same"
                    + " fence. Stop one of " + offers.describe()
                    + ", and rename its branch. If they are the same service, give them the same holdfast.name");
            return true;
        }
        if (!one.acquirePermit()) {
            return false;
        }
        if (sendToFreest(one, offers)) {
            return true;
        }
        one.releasePermit();
        return false;
    }

    private boolean sendToFreest(Delivery one, BranchOffers offers) {
        ServiceInstance except = one.sentTo;
        Operation operation = one.call.operation();
        // A fence makes it safe to repeat a Try whose response was lost with its stream.
        boolean isRepeatable = one.isTry() && one.address.isFenced();
        for (ServiceInstance free = offers.freest(operation, except); free != null; free = offers.freest(operation,
                except)) {
            one.sentTo = free;
            if (free.send(offers.name(), one.call, isRepeatable, one)) {
                return true;
            }
        }
        one.sentTo = null;
        if (!one.isPhaseOne()) {
            offers.instances().forEach(instance -> instance.phaseTwoWaits(true));
        }
        return false;
    }

    /** Chooses as late as possible: a branch that is bound to a database cannot finish without it. */
    private boolean chooseFence(Delivery one, BranchOffers offers) {
        if (offers.isAmbiguous()) {
            one.fail(Trouble.UNEXPECTED_ANSWER,
                    "branch " + offers.name()
                            + " is ambiguous: it is registered by services with different databases. Rename one of the"
                            + " branches, or stop one of " + offers.describe());
            return true;
        }
        ServiceInstance free = offers.freest(one.call.operation(), null);
        if (free == null) {
            return false;
        }
        String fence = free.fences(offers.name()).getFirst();
        Coordinator recorder = coordinator;
        // During the upgrade of a cluster nothing can be recorded yet. With one database, the call is made as before.
        boolean isUpgrading = recorder != null && recorder.activeVersion() < Command.Bind.SINCE_VERSION;
        if (fence.isEmpty() || isUpgrading && offers.fences().size() == 1) {
            one.fence = fence;
            return send(one, offers.with(fence));
        }
        if (recorder == null) {
            return false;
        }
        bind(one, fence, recorder);
        return true;
    }

    private void bind(Delivery one, String fence, Coordinator recorder) {
        Command.Bind bind = new Command.Bind(one.call.gid(), one.call.branchId(),
                one.address.withFence(fence).toString());
        var unused = recorder.submit(bind).whenComplete((reply, failure) -> {
            if (reply instanceof Reply.Done done) {
                // An earlier attempt may have recorded another fence.
                one.address = bind.recordedIn(done.transaction());
                one.call = one.call.at(one.address.toString());
                one.restart();
                deliver(one);
            } else {
                one.fail(Trouble.UNEXPECTED_ANSWER, "the database of " + one.address + " could not be recorded, so it"
                        + " was not called: " + (reply instanceof Reply.Refused refused ? refused.message() : failure));
            }
        });
    }
}
