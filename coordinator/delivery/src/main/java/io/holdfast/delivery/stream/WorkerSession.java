package io.holdfast.delivery.stream;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.holdfast.api.Operation;
import io.holdfast.auth.Principal;
import io.holdfast.engine.Participants.Call;
import io.holdfast.engine.Participants.Result;
import io.holdfast.engine.Participants.Trouble;
import io.holdfast.engine.lease.LeaseTerms;
import io.holdfast.engine.lease.LeasedCalls;
import io.holdfast.rpc.v1.DescribeRequest;
import io.holdfast.rpc.v1.PoolFrame;
import io.holdfast.rpc.v1.PoolWelcome;
import io.holdfast.rpc.v1.WorkerFrame;
import io.holdfast.rpc.v1.WorkerHello;
import io.holdfast.rpc.v1.WorkerResult;
import io.holdfast.runtime.call.LogFields;
import java.util.Collection;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The stream of one worker or connected service.
 * <p>
 * A sent call is given up only when {@link LeasedCalls} allows it. Owned by an event loop; {@link #free}, {@link #take}, {@link #give} and
 * the figures are for all threads.
 */
public final class WorkerSession implements StreamObserver<WorkerFrame> {

    private static final LeaseTerms TERMS = LeaseTerms.USUAL;
    private static final int SWEEP_MILLIS = 250;
    private static final int MAX_CALLS_PER_FRAME = 1_000;
    private static final int MAX_FRAME_BYTES = 1 << 20;
    private static final Logger LOG = LoggerFactory.getLogger(WorkerSession.class);

    private final SessionHost host;
    private final Principal principal;
    private final Consumer<String> auditRefusal;
    private final ServerCallStreamObserver<PoolFrame> to;
    private final ScheduledExecutorService loop;
    private final Queue<Leased> unsent = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean flushIsDue = new AtomicBoolean();
    private final LeasedCalls<Leased> sent = new LeasedCalls<>(TERMS);
    private final AtomicInteger taken = new AtomicInteger();
    private final InstanceDiagnostics diagnostics = new InstanceDiagnostics(this::sendQuery);
    private volatile Hello hello = Hello.NONE;
    /** 0 until the welcome has been sent, so that no call precedes it. */
    private volatile int slots;
    private volatile double cpuLoad = -1;
    /** The places for calls that the service queues for a batch. They need no slot. */
    private volatile Map<Hello.BranchOperation, Semaphore> batchPlaces = Map.of();
    private volatile long heardNanos = System.nanoTime();
    private volatile boolean leaving;
    private volatile boolean over;
    /** The policy against which the hello was last checked; null before it. */
    private SessionHost.@Nullable Policy checkedPolicy;
    private long heardPing;
    private long acknowledgedPing;
    private boolean wasQuiet;
    private @Nullable Future<?> sweep;

    /** @param place null if the call occupies a slot */
    private record Leased(Call call, CallListener listener, @Nullable Semaphore place) {}

    public WorkerSession(SessionHost host, Principal principal, Consumer<String> auditRefusal,
            ServerCallStreamObserver<PoolFrame> to, ScheduledExecutorService loop) {
        this.host = host;
        this.principal = principal;
        this.auditRefusal = auditRefusal;
        this.to = to;
        this.loop = loop;
    }

    /** Called before the stream begins. */
    public void start() {
        to.setOnReadyHandler(this::flush);
        to.setOnCancelHandler(() -> loop.execute(() -> end("the connection was lost")));
        sweep = loop.scheduleAtFixedRate(this::sweep, SWEEP_MILLIS, SWEEP_MILLIS, TimeUnit.MILLISECONDS);
    }

    public Principal principal() {
        return principal;
    }

    /** Ends the stream because its credentials are no longer valid. */
    public void revoke() {
        close(Status.UNAUTHENTICATED, "token " + principal.name() + " was removed or changed, or has expired");
    }

    /** Ends the stream unless the current settings allow its hello. Returns whether they do. */
    private boolean authorize() {
        checkedPolicy = host.policy();
        String refusal = checkedPolicy.refusal(principal, hello.branches());
        if (refusal != null) {
            auditRefusal.accept(refusal);
            close(Status.PERMISSION_DENIED, refusal);
        }
        return refusal == null;
    }

    /** How many more calls it takes. */
    public int free() {
        return isLive() ? Math.max(0, slots - taken.get()) : 0;
    }

    /** Whether the worker is connected and heard. */
    public boolean isLive() {
        return !over && !leaving && slots > 0 && System.nanoTime() - heardNanos < TERMS.quietNanos();
    }

    /** Reserves a slot for {@link #give}. Returns whether there was one. */
    public boolean take() {
        int before = taken.getAndUpdate(now -> now < slots ? now + 1 : now);
        return before < slots;
    }

    /** Sends a leased call to the worker, in the reserved slot. */
    public void give(Call call, CallListener listener) {
        enqueue(new Leased(call, listener, null));
    }

    /** How many more calls of an operation it takes without a slot. */
    public int freeInBatch(String branchName, Operation operation) {
        Semaphore places = batchPlaces.get(new Hello.BranchOperation(branchName, operation));
        return places != null && isLive() ? places.availablePermits() : 0;
    }

    /** Sends a call without a slot. Returns false if its operation has no place for it. */
    public boolean giveToBatch(String branchName, Call call, CallListener listener) {
        Semaphore places = batchPlaces.get(new Hello.BranchOperation(branchName, call.operation()));
        if (places == null || !places.tryAcquire()) {
            return false;
        }
        enqueue(new Leased(call, listener, places));
        return true;
    }

    private void enqueue(Leased leased) {
        unsent.add(leased);
        if (flushIsDue.compareAndSet(false, true)) {
            try {
                loop.execute(this::flush);
            } catch (RejectedExecutionException e) {
                // The server is stopping and sends nothing any more.
                flushIsDue.set(false);
                handBackUnsent();
            }
        }
    }

    public Hello hello() {
        return hello;
    }

    public WorkerFigures figures() {
        return new WorkerFigures(hello.name(), slots, taken.get(), cpuLoad,
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - heardNanos), leaving);
    }

    @Override
    public void onNext(WorkerFrame frame) {
        if (over) {
            return;
        }
        if (frame.hasHello() == (slots > 0)) {
            fail(slots > 0 ? "only the first frame may be hello" : "the first frame must be hello");
            return;
        }
        if (frame.hasHello() && !welcome(frame.getHello())) {
            return;
        }
        heardNanos = System.nanoTime();
        if (frame.hasPing()) {
            heardPing = frame.getPing().getNumber();
            cpuLoad = frame.getPing().getCpuLoad();
        }
        for (WorkerResult result : frame.getResultsList()) {
            Leased leased = sent.answered(result.getCallId());
            // A late result: the call was given up here already.
            if (leased != null) {
                answered(leased, result);
            }
        }
        if (frame.getResultsCount() > 0) {
            slotsAreFree();
        }
        diagnostics.receive(frame);
        if (frame.getLeaving()) {
            leaving = true;
            handBackUnsent();
            host.changed();
        }
        if (frame.hasPing()) {
            // The worker may have been silent for a moment between two checks.
            wasQuiet = false;
            host.changed();
        }
        flush();
        completeIfDone();
    }

    private boolean welcome(WorkerHello frame) {
        try {
            hello = Hello.parse(frame);
        } catch (IllegalArgumentException e) {
            fail(String.valueOf(e.getMessage()));
            return false;
        }
        // One batch fills while another one runs.
        batchPlaces = hello.batchSizes().entrySet().stream()
                .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, batch -> new Semaphore(2 * batch.getValue())));
        if (!authorize()) {
            return false;
        }
        if (!host.join(this)) {
            fail("too many workers or services are connected");
            return false;
        }
        to.onNext(PoolFrame.newBuilder().setWelcome(
                PoolWelcome.newBuilder().setLeaseMillis(TERMS.leaseMillis()).setPingMillis(TERMS.pingMillis())
                        .setAcceptsReports(true))
                .build());
        slots = hello.slots();
        heardNanos = System.nanoTime();
        LOG.atInfo().addKeyValue("worker", hello.name()).addKeyValue("slots", slots).log("a worker has connected");
        host.arrived(this);
        return true;
    }

    public InstanceDiagnostics diagnostics() {
        return diagnostics;
    }

    private void sendQuery(DescribeRequest request) {
        loop.execute(() -> {
            if (over) {
                diagnostics.disconnected();
            } else {
                to.onNext(PoolFrame.newBuilder().setHeardPing(acknowledgedPing).setDescribe(request).build());
            }
        });
    }

    private void flush() {
        flushIsDue.set(false);
        if (over || leaving) {
            handBackUnsent();
        }
        // A leaving worker still needs responses to its pings, or it drops the stream before a long call ends.
        while (!over && to.isReady() && (!leaving && !unsent.isEmpty() || heardPing != acknowledgedPing)) {
            to.onNext(nextFrame());
        }
    }

    private PoolFrame nextFrame() {
        PoolFrame.Builder frame = PoolFrame.newBuilder().setHeardPing(heardPing);
        if (heardPing != acknowledgedPing) {
            frame.setGroup(host.group());
        }
        acknowledgedPing = heardPing;
        long now = System.nanoTime();
        long bytes = 0;
        while (!leaving && frame.getCallsCount() < MAX_CALLS_PER_FRAME && bytes < MAX_FRAME_BYTES) {
            Leased leased = unsent.poll();
            if (leased == null) {
                break;
            }
            long id = sent.send(leased, leased.call.timeoutMillis(), now);
            bytes += leased.call.body().sizeBytes();
            frame.addCalls(WireCalls.of(id, leased.call));
        }
        return frame.build();
    }

    private void sweep() {
        long now = System.nanoTime();
        Collection<Leased> lost = sent.giveUp(now);
        for (Leased leased : lost) {
            host.statistics().callLost();
            ended(leased, new Result.Unknown(Trouble.WORKER_LOST, "worker " + hello.name() + " did not respond"));
        }
        if (!lost.isEmpty()) {
            slotsAreFree();
        }
        if (over) {
            stopSweepingIfDone();
            return;
        }
        if (checkedPolicy != null && !checkedPolicy.equals(host.policy()) && !authorize()) {
            return;
        }
        long silent = now - heardNanos;
        if (silent > TERMS.silentNanos()) {
            host.statistics().workerSilent();
            to.onError(Status.DEADLINE_EXCEEDED
                    .withDescription(
                            "no ping received for " + TimeUnit.NANOSECONDS.toSeconds(TERMS.silentNanos()) + " s")
                    .asRuntimeException());
            end("the heartbeat timed out");
        } else if (silent > TERMS.quietNanos() && !wasQuiet) {
            wasQuiet = true;
            host.changed();
        }
        completeIfDone();
    }

    private void answered(Leased leased, WorkerResult result) {
        if (result.hasHandedBack()) {
            host.statistics().callHandedBack();
        }
        report(leased, () -> leased.listener.answered(result));
    }

    private void ended(Leased leased, Result result) {
        if (result instanceof Result.HandedBack) {
            host.statistics().callHandedBack();
        }
        report(leased, () -> leased.listener.ended(result));
    }

    private void report(Leased leased, Runnable notification) {
        // First, so that the listener finds the slot free.
        if (leased.place == null) {
            taken.decrementAndGet();
        } else {
            leased.place.release();
        }
        try {
            notification.run();
        } catch (RuntimeException e) {
            LogFields.about(leased.call, LOG.atError()).setCause(e)
                    .log("could not report the result of a call");
        }
    }

    /** Other calls may wait for this service. */
    private void slotsAreFree() {
        if (hello.isService()) {
            host.changed();
        }
    }

    private void handBackUnsent() {
        boolean isFree = false;
        for (Leased leased = unsent.poll(); leased != null; leased = unsent.poll()) {
            ended(leased, new Result.HandedBack());
            isFree = true;
        }
        if (isFree) {
            slotsAreFree();
        }
    }

    private void completeIfDone() {
        if (leaving && !over && sent.isEmpty()) {
            to.onCompleted();
            end("the worker shut down");
        }
    }

    private void fail(String why) {
        close(Status.INVALID_ARGUMENT, why);
    }

    private void close(Status status, String why) {
        if (!over) {
            to.onError(status.withDescription(why).asRuntimeException());
            end(why);
        }
    }

    /** Its calls may still be running, so their leases are awaited. */
    private void end(String why) {
        if (over) {
            return;
        }
        over = true;
        sent.close();
        handBackUnsent();
        if (!hello.name().isEmpty()) {
            LOG.atInfo().addKeyValue("worker", hello.name()).addKeyValue("why", why).addKeyValue("calls", sent.size())
                    .log("a worker has disconnected");
        }
        host.leave(this);
        diagnostics.disconnected();
        stopSweepingIfDone();
    }

    private void stopSweepingIfDone() {
        if (sent.isEmpty() && sweep != null) {
            sweep.cancel(false);
        }
    }

    @Override
    public void onError(Throwable gone) {
        end("the connection was lost");
    }

    @Override
    public void onCompleted() {
        if (!over) {
            to.onCompleted();
            end("the worker closed its stream");
        }
    }
}
