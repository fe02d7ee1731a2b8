package io.holdfast.delivery.worker;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.holdfast.api.internal.BranchAddress;
import io.holdfast.auth.Principal;
import io.holdfast.engine.Participants.Call;
import io.holdfast.engine.Participants.Result;
import io.holdfast.engine.Participants.Trouble;
import io.holdfast.engine.lease.LeaseTerms;
import io.holdfast.engine.lease.LeasedCalls;
import io.holdfast.rpc.v1.DescribeRequest;
import io.holdfast.rpc.v1.OfferedBranch;
import io.holdfast.rpc.v1.PoolFrame;
import io.holdfast.rpc.v1.PoolWelcome;
import io.holdfast.rpc.v1.WorkerFrame;
import io.holdfast.rpc.v1.WorkerHello;
import io.holdfast.rpc.v1.WorkerResult;
import io.holdfast.runtime.call.LogFields;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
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
 * One worker on one stream.
 * <p>
 * A sent call is given up only when {@link LeasedCalls} allows it. Owned by an event loop; {@link #free}, {@link #take}, {@link #give} and
 * the figures are for all threads.
 */
public final class WorkerSession implements StreamObserver<WorkerFrame> {

    static final int MOST_SLOTS = 4_096;
    /** Bounds the Confirms that one branch may receive beyond the slots. */
    private static final int MAX_CONFIRM_BATCH = 128;
    private static final int MAX_IMPLEMENTATION = 256;
    private static final LeaseTerms TERMS = LeaseTerms.USUAL;
    private static final int SWEEP_MILLIS = 250;
    private static final int MAX_CALLS_PER_FRAME = 1_000;
    private static final int MAX_FRAME_BYTES = 1 << 20;
    private static final int MOST_NAME_CHARS = 64;
    private static final Logger LOG = LoggerFactory.getLogger(WorkerSession.class);

    private final WorkerPool pool;
    private final Principal principal;
    private final Consumer<String> auditRefusal;
    private final ServerCallStreamObserver<PoolFrame> to;
    private final ScheduledExecutorService loop;
    private final Queue<Leased> unsent = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean flushIsDue = new AtomicBoolean();
    private final LeasedCalls<Leased> sent = new LeasedCalls<>(TERMS);
    private final AtomicInteger taken = new AtomicInteger();
    private final InstanceDiagnostics diagnostics = new InstanceDiagnostics(this::sendQuery);
    private volatile String name = "";
    private volatile int slots;
    private volatile double cpuLoad = -1;
    /** What a service does that takes part itself; empty for a worker. */
    private volatile Set<BranchAddress> branches = Set.of();
    private volatile Map<String, String> implementations = Map.of();
    /** By branch: the places for Confirms that the service queues for a batch. They need no slot. */
    private volatile Map<String, Semaphore> batchPlaces = Map.of();
    private volatile long heardNanos = System.nanoTime();
    private volatile String clientVersion = "";
    private volatile boolean leaving;
    private volatile boolean over;
    /** The policy against which the hello was last checked; null before it. */
    private @Nullable StreamPolicy checkedPolicy;
    private long heardPing;
    private long toldPing;
    private boolean wasQuiet;
    private @Nullable Future<?> sweep;

    /** @param place null if the call occupies a slot */
    private record Leased(Call call, CallListener listener, @Nullable Semaphore place) {}

    public WorkerSession(WorkerPool pool, Principal principal, Consumer<String> auditRefusal,
            ServerCallStreamObserver<PoolFrame> to, ScheduledExecutorService loop) {
        this.pool = pool;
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

    Principal principal() {
        return principal;
    }

    /** Ends the stream because its credentials are no longer valid. */
    public void revoke() {
        close(Status.UNAUTHENTICATED, "token " + principal.name() + " was removed or changed, or has expired");
    }

    /** Ends the stream unless the current settings allow its hello. Returns whether they do. */
    private boolean authorize() {
        checkedPolicy = pool.policy();
        String refusal = checkedPolicy.refusal(principal, branches);
        if (refusal != null) {
            auditRefusal.accept(refusal);
            close(Status.PERMISSION_DENIED, refusal);
        }
        return refusal == null;
    }

    /** How many more calls it takes. */
    int free() {
        return isLive() ? Math.max(0, slots - taken.get()) : 0;
    }

    /** Whether the worker is connected and heard. */
    boolean isLive() {
        return !over && !leaving && slots > 0 && System.nanoTime() - heardNanos < TERMS.quietNanos();
    }

    /** Reserves a slot for {@link #give}. Returns whether there was one. */
    boolean take() {
        int before = taken.getAndUpdate(now -> now < slots ? now + 1 : now);
        return before < slots;
    }

    /** Sends a leased call to the worker, in the reserved slot. */
    void give(Call call, CallListener listener) {
        enqueue(new Leased(call, listener, null));
    }

    /** How many more Confirms of a branch it takes without a slot. */
    int freeInBatch(String branchName) {
        Semaphore places = batchPlaces.get(branchName);
        return places != null && isLive() ? places.availablePermits() : 0;
    }

    /** Sends a Confirm without a slot. Returns false if the branch has no place for it. */
    boolean giveToBatch(String branchName, Call confirm, CallListener listener) {
        Semaphore places = batchPlaces.get(branchName);
        if (places == null || !places.tryAcquire()) {
            return false;
        }
        enqueue(new Leased(confirm, listener, places));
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

    WorkerPool.WorkerFigures figures() {
        return new WorkerPool.WorkerFigures(name, slots, taken.get(), cpuLoad,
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
            pool.changed();
        }
        if (frame.hasPing()) {
            // The worker may have been silent for a moment between two checks.
            wasQuiet = false;
            pool.changed();
        }
        flush();
        completeIfDone();
    }

    private boolean welcome(WorkerHello hello) {
        String said = hello.getName();
        if (said.isEmpty() || said.length() > MOST_NAME_CHARS || !said.chars().allMatch(c -> c > ' ' && c < 0x7f)) {
            fail("a worker name must have 1 to " + MOST_NAME_CHARS + " visible ASCII characters");
            return false;
        }
        if (hello.getSlots() < 1 || hello.getSlots() > MOST_SLOTS) {
            fail("a worker must have 1 to " + MOST_SLOTS + " slots, not " + hello.getSlots());
            return false;
        }
        name = said;
        String version = hello.getClientVersion();
        clientVersion = version.substring(0, Math.min(version.length(), MOST_NAME_CHARS));
        try {
            branches = offered(hello);
        } catch (IllegalArgumentException e) {
            fail("invalid branch name or fence; allowed: " + BranchAddress.SYNTAX);
            return false;
        }
        if (hello.getBranchesList().stream().anyMatch(one -> one.getImplementation().length() > MAX_IMPLEMENTATION)) {
            fail("the implementation name of a branch is too long; allowed: " + MAX_IMPLEMENTATION + " characters");
            return false;
        }
        implementations = hello.getBranchesList().stream().collect(Collectors
                .toUnmodifiableMap(OfferedBranch::getName, OfferedBranch::getImplementation, (first, second) -> first));
        // One batch fills while another one runs.
        batchPlaces = hello.getBranchesList().stream().filter(branch -> branch.getConfirmBatch() > 1)
                .collect(Collectors.toUnmodifiableMap(OfferedBranch::getName,
                        branch -> new Semaphore(2 * Math.min(branch.getConfirmBatch(), MAX_CONFIRM_BATCH)),
                        (first, second) -> first));
        if (!authorize()) {
            return false;
        }
        if (!pool.join(this)) {
            fail("too many workers or services are connected");
            return false;
        }
        to.onNext(PoolFrame.newBuilder().setWelcome(
                PoolWelcome.newBuilder().setLeaseMillis(TERMS.leaseMillis()).setPingMillis(TERMS.pingMillis())
                        .setAcceptsReports(true))
                .build());
        slots = hello.getSlots();
        heardNanos = System.nanoTime();
        LOG.atInfo().addKeyValue("worker", name).addKeyValue("slots", slots).log("a worker has connected");
        pool.arrived(this);
        return true;
    }

    /** Each branch counts with its fence and without, for callers that know it and for others. */
    private static Set<BranchAddress> offered(WorkerHello hello) {
        Set<BranchAddress> offered = new HashSet<>();
        for (OfferedBranch branch : hello.getBranchesList()) {
            offered.add(new BranchAddress(branch.getName(), branch.getFence()));
            offered.add(new BranchAddress(branch.getName(), ""));
        }
        return Set.copyOf(offered);
    }

    /** The branches that this service does; empty for a worker, which makes calls to URLs. */
    Set<BranchAddress> branches() {
        return branches;
    }

    /** Identifies the code of a branch; empty if the service has not named it. */
    String implementation(String branchName) {
        return implementations.getOrDefault(branchName, "");
    }

    /** Whether its client names the parent of a nested transaction. The clients that do not also report no version. */
    boolean sendsParent() {
        return !clientVersion.isEmpty();
    }

    /** An earlier worker, which names no version, would take any status 200 for a commit. */
    boolean canMake(Call call) {
        return !call.isCommitCheck() || !clientVersion.isEmpty();
    }

    /** Empty if the client reports none. */
    String clientVersion() {
        return clientVersion;
    }

    InstanceDiagnostics diagnostics() {
        return diagnostics;
    }

    private void sendQuery(DescribeRequest request) {
        loop.execute(() -> {
            if (over) {
                diagnostics.disconnected();
            } else {
                to.onNext(PoolFrame.newBuilder().setHeardPing(toldPing).setDescribe(request).build());
            }
        });
    }

    private void flush() {
        flushIsDue.set(false);
        if (over || leaving) {
            handBackUnsent();
        }
        // A leaving worker still needs responses to its pings, or it drops the stream before a long call ends.
        while (!over && to.isReady() && (!leaving && !unsent.isEmpty() || heardPing != toldPing)) {
            to.onNext(nextFrame());
        }
    }

    private PoolFrame nextFrame() {
        PoolFrame.Builder frame = PoolFrame.newBuilder().setHeardPing(heardPing);
        if (heardPing != toldPing) {
            frame.setGroup(pool.group());
        }
        toldPing = heardPing;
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
            pool.callLost();
            ended(leased, new Result.Unknown(Trouble.WORKER_LOST, "worker " + name + " did not respond"));
        }
        if (!lost.isEmpty()) {
            slotsAreFree();
        }
        if (over) {
            stopSweepingIfDone();
            return;
        }
        if (checkedPolicy != null && checkedPolicy != pool.policy() && !authorize()) {
            return;
        }
        long silent = now - heardNanos;
        if (silent > TERMS.silentNanos()) {
            pool.workerSilent();
            to.onError(Status.DEADLINE_EXCEEDED
                    .withDescription(
                            "no ping received for " + TimeUnit.NANOSECONDS.toSeconds(TERMS.silentNanos()) + " s")
                    .asRuntimeException());
            end("the heartbeat timed out");
        } else if (silent > TERMS.quietNanos() && !wasQuiet) {
            wasQuiet = true;
            pool.changed();
        }
        completeIfDone();
    }

    private void answered(Leased leased, WorkerResult result) {
        if (result.hasHandedBack()) {
            pool.callHandedBack();
        }
        report(leased, () -> leased.listener.answered(result));
    }

    private void ended(Leased leased, Result result) {
        if (result instanceof Result.HandedBack) {
            pool.callHandedBack();
        }
        report(leased, () -> leased.listener.ended(result));
    }

    private void report(Leased leased, Runnable told) {
        // First, so that the listener finds the slot free.
        if (leased.place == null) {
            taken.decrementAndGet();
        } else {
            leased.place.release();
        }
        try {
            told.run();
        } catch (RuntimeException e) {
            LogFields.about(leased.call, LOG.atError()).setCause(e)
                    .log("could not report the result of a call");
        }
    }

    /** Other calls may wait for this service. */
    private void slotsAreFree() {
        if (!branches.isEmpty()) {
            pool.changed();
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
        if (!name.isEmpty()) {
            LOG.atInfo().addKeyValue("worker", name).addKeyValue("why", why).addKeyValue("calls", sent.size())
                    .log("a worker has disconnected");
        }
        pool.leave(this);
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
