package io.holdfast.client.internal.participant;

import io.holdfast.api.Operation;
import io.holdfast.client.TransactionContext;
import io.holdfast.client.internal.contract.Rejections;
import io.holdfast.client.internal.framework.Surroundings;
import io.holdfast.client.internal.link.BranchRequest;
import io.holdfast.client.internal.link.Link;
import io.holdfast.client.internal.support.Digests;
import io.holdfast.client.internal.tenant.TenantScope;
import io.holdfast.client.internal.tenant.Tenants;
import io.holdfast.client.internal.thread.ListenerPhase;
import io.holdfast.client.internal.thread.Scope;
import io.holdfast.client.internal.trace.TraceLocation;
import io.holdfast.client.internal.trace.TraceScope;
import io.holdfast.client.internal.trace.TracedScope;
import io.holdfast.client.internal.trace.Tracing;
import io.holdfast.fence.Fence;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/** The scope of a branch while one of its methods runs. */
public final class BranchScope extends Scope implements TenantScope, TracedScope {

    private static final int KEY_CHARS = 32;

    private final BranchRequest request;
    private final Part part;
    private final @Nullable Offer offer;
    private final Thread owner = Thread.currentThread();
    private final long beganNanos = System.nanoTime();
    private final TraceLocation trace = TraceScope.current();
    private final Set<String> sent = ConcurrentHashMap.newKeySet(0);
    private final Positions positions = new Positions();
    private final StartedSagas sagas = new StartedSagas();
    private final StatusQueries queries = new StatusQueries();
    private final NestedAttempts attempts = new NestedAttempts(this::gidAfterLast);
    private final Queue<Runnable> finalChecks;
    /** What the derived gids are based on: the branch id, and for listeners also the gid of their transaction. */
    private final String origin;
    /** Of a Confirm in a batch: the scope that has opened the shared transaction. */
    private volatile @Nullable BranchScope batch;
    private volatile boolean servesSeveralCalls;
    private volatile boolean hasGivenKey;
    private volatile boolean hasSentAny;
    private boolean isReplayOrdered;
    private int replayedAfterStep = -1;
    private volatile ListenerPhase listener = ListenerPhase.NONE;
    private volatile Object run = new Object();
    /** The only thread that may write; null if any may. */
    private volatile @Nullable Thread writer;

    /** The code that runs in a scope. */
    private enum Part {
        METHOD,
        STEP,
        UNDO,
        /** The undo of a waiting step that has written nothing. Its writes are rolled back. */
        EMPTY_UNDO
    }

    /** Ends an undo that tries to start a transaction although its step has started none. */
    public static final class NothingToUndoException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private NothingToUndoException() {
            super("the step was cancelled before it had any effect, so its undo starts no transaction");
        }
    }

    public BranchScope(BranchRequest request) {
        this(request, null);
    }

    /** @param offer null if the library itself implements the operation */
    BranchScope(BranchRequest request, @Nullable Offer offer) {
        this(request, Part.METHOD, offer);
    }

    private BranchScope(BranchRequest request, Part part, @Nullable Offer offer) {
        this(request, part, offer, request.branchId(), new ConcurrentLinkedQueue<>());
    }

    private BranchScope(BranchRequest request, Part part, @Nullable Offer offer, String origin,
            Queue<Runnable> finalChecks) {
        this.origin = origin;
        this.finalChecks = finalChecks;
        this.request = request;
        this.part = part;
        this.offer = offer;
    }

    @Override
    public @Nullable Tenants tenants() {
        return offer == null ? null : offer.access().tenants();
    }

    public Rejections rejections() {
        return offer == null ? Rejections.NONE : offer.contract().rejections();
    }

    /** Null if the library itself implements the operation. */
    public @Nullable String branchName() {
        return offer == null ? null : offer.branch();
    }

    public Surroundings surroundings() {
        return offer == null ? Surroundings.NONE : offer.surroundings();
    }

    @Override
    public TraceLocation trace() {
        return trace;
    }

    /** Available only in the operations of an application's participant. */
    public Tracing tracing() {
        return Objects.requireNonNull(offer).tracing();
    }

    /** Available only in the operations of an application's participant. */
    public Link link() {
        return Objects.requireNonNull(offer).link();
    }

    /** The scope of a step of this workflow. Its key is the same in each run. */
    public BranchScope step(int number) {
        return ofStep(number, Part.STEP);
    }

    /** The scope of the undo of a step. It has the key of the step. */
    public BranchScope undo(int number) {
        return ofStep(number, Part.UNDO);
    }

    /** As {@link #undo}, for a waiting step that has written nothing. */
    public BranchScope emptyUndo(int number) {
        return ofStep(number, Part.EMPTY_UNDO);
    }

    /** A retry that finds a child transaction skips its body and its listeners, so these have positions of their own. */
    public BranchScope listenersOf(String child) {
        BranchScope scope = new BranchScope(new BranchRequest(gid(), branch(), operation(), request.address(),
                request.payload(), remaining(), request.trace()), part, offer, branch() + "\n" + child, finalChecks);
        scope.writer = writer;
        scope.listener = ListenerPhase.AFTER_COMPLETION;
        return scope;
    }

    /** The scope of a Confirm that runs in the database transaction of this scope, and ends with it. */
    BranchScope inBatch(BranchRequest confirm) {
        BranchScope scope = new BranchScope(new BranchRequest(confirm.gid(), confirm.branchId(), confirm.operation(),
                confirm.address(), confirm.payload(), remaining(), confirm.trace()), offer);
        scope.writer = writer;
        scope.batch = this;
        return scope;
    }

    /** Declares that the method receives the payloads of several transactions, so nothing may be derived from this one's gid. */
    void serveSeveralCalls() {
        servesSeveralCalls = true;
    }

    /** Fails the batch, even if the method catches the exception. Its calls are then delivered singly. */
    IllegalStateException endBatch(String cause) {
        IllegalStateException end = new IllegalStateException("the method " + cause + ", so its calls run singly");
        failWith(end);
        return end;
    }

    @Override
    public TransactionContext forApplication() {
        return servesSeveralCalls ? new BatchContext(this) : this;
    }

    /** The scope that has opened the database transaction of this one. */
    public BranchScope opener() {
        return Objects.requireNonNullElse(batch, this);
    }

    @Override
    public boolean isOver() {
        BranchScope shared = batch;
        return shared == null ? super.isOver() : shared.isOver();
    }

    private BranchScope ofStep(int number, Part stepPart) {
        return new BranchScope(new BranchRequest(request.gid(), request.branchId() + "." + number,
                stepPart == Part.STEP ? Operation.ACTION : Operation.COMPENSATE,
                request.address(), request.payload(), request.timeout()), stepPart, offer);
    }

    /** The gid of the next transaction that this branch begins, the same at every delivery, so that it is found again. */
    public Position nextGid() {
        return next(Positions.TRANSACTION);
    }

    /** The same for a message with this content. */
    public Position nextMessageGid(String digest) {
        return next(digest);
    }

    private Position next(String content) {
        if (servesSeveralCalls) {
            throw endBatch("sends a message or starts a transaction");
        }
        int number = positions.take(content);
        return new Position(derived(number), () -> positions.release(content, number));
    }

    /** @param release makes it available again, for the retry of a database transaction that has failed */
    public record Position(DerivedGid gid, Runnable release) {}

    private DerivedGid derived(int position) {
        if (isForward() && DerivedGid.isFromCompensation(gid())) {
            return DerivedGid.withinRefund(gidPrefix(), position);
        }
        String role = switch (part) {
            case UNDO, EMPTY_UNDO -> "undo";
            case METHOD, STEP -> operation().wireName();
        };
        return new DerivedGid(gidPrefix(), role, isForward(), position);
    }

    /** The derived gid of the last transaction that this attempt has begun, or of one that many positions later. */
    String gidAfterLast(int offset) {
        return derived(positions.lastTransaction() + offset).ofTransaction();
    }

    /** Whether all these transactions have an outcome of one type. One that the coordinator does not know has none. */
    public boolean haveOutcome(List<String> gids, Class<?> type) {
        return gids.stream().allMatch(gid -> offer != null && type.isInstance(offer.outcomeOf(gid)));
    }

    /** Whether a test orders this workflow to start over after a new step. The caller then ends the run. */
    public boolean ordersReplayAfter(int step) {
        isReplayOrdered = offer != null && offer.deliveries().replaysAfterStep(request, step);
        replayedAfterStep = isReplayOrdered ? step : -1;
        return isReplayOrdered;
    }

    /** Whether this run follows an {@linkplain #ordersReplayAfter ordered replay} after this step. */
    public boolean wasReplayedAfter(int step) {
        return replayedAfterStep == step;
    }

    boolean takeOrderedReplay() {
        boolean wasOrdered = isReplayOrdered;
        isReplayOrdered = false;
        return wasOrdered;
    }

    /** Whether this thread runs the method itself, and the database transaction of its fence commits when that returns. */
    public boolean commitsAtReturn() {
        return (skipsUndoOfFailure() || isOfWorkflow()) && !isInTask() && listener == ListenerPhase.NONE;
    }

    /** See {@code CurrentScope.requireActionWithin}. */
    public void requireActionWithin(Duration retention, String store) {
        if (offer != null) {
            offer.expiredActions().refuseIn(request, retention, store);
        }
    }

    public boolean isOfWorkflow() {
        return offer != null && offer.isWorkflow();
    }

    /** Runs a listener of one of this operation's transactions, so that the tasks that it waits for count as part of it. */
    public void runListener(ListenerPhase phase, Runnable code) {
        ListenerPhase outer = listener;
        // Without a transaction of the fence, a concurrent task may belong to the operation itself, and has to keep its position.
        listener = writer == null ? outer : phase;
        try {
            code.run();
        } finally {
            listener = outer;
        }
    }

    /** The listener that runs now, on any thread. */
    public ListenerPhase listener() {
        return listener;
    }

    /** Whether this thread runs a task of the operation, which may outlive it. */
    public boolean isInTask() {
        return isOver() || !owner.equals(Thread.currentThread());
    }

    public void requireAtomicity() {
        writer = Thread.currentThread();
    }

    /** Whether this is a Try, an action or a step. */
    public boolean isForward() {
        return part == Part.STEP
                || part == Part.METHOD && (operation() == Operation.TRY || operation() == Operation.ACTION);
    }

    /** Identifies the current attempt of the method. */
    public Object run() {
        return run;
    }

    /** Called before each attempt of the method, so that a retry by advice derives the same gids. */
    public void restart() {
        run = new Object();
        positions.restart();
        sagas.discardDeferred();
        queries.restart();
    }

    /** Called before a Saga starts. */
    public void requireSomethingToUndo() {
        if (part == Part.EMPTY_UNDO) {
            throw new NothingToUndoException();
        }
    }

    public void checkAtEnd(Runnable check) {
        finalChecks.add(check);
    }

    /** Called when its code has returned. */
    public void runFinalChecks() {
        queries.requireResponses();
        for (Runnable check = finalChecks.poll(); check != null; check = finalChecks.poll()) {
            check.run();
        }
    }

    /** See {@link Fence#skipsUndoOfFailure}. */
    public boolean skipsUndoOfFailure() {
        return offer != null && offer.skipsUndoOfFailure();
    }

    public NestedAttempts attempts() {
        return attempts;
    }

    public StartedSagas sagas() {
        return sagas;
    }

    public StatusQueries queries() {
        return queries;
    }

    /** @param isWithBranch whether the message commits with the branch's own database transaction */
    public void sent(String gid, boolean isWithBranch) {
        hasSentAny = true;
        if (isWithBranch) {
            sent.add(gid);
        }
    }

    /** Whether this message commits with the branch's own database transaction. */
    public boolean hasSent(String gid) {
        return sent.contains(gid);
    }

    boolean hasStartedOrSent() {
        return hasSentAny || !sagas.all().isEmpty() || attempts.hasAny();
    }

    private String gidPrefix() {
        String tenant = tenant();
        return (tenant == null ? "" : tenant + ":") + "b-" + keyOf(gid(), origin) + "-";
    }

    /** Whether a branch with this scope has begun a transaction. */
    public boolean hasBegun(String gid) {
        return gid.startsWith(gidPrefix());
    }

    /** Whether the call is repeated until it succeeds, so that it finds a Saga again which has begun before a rollback. */
    public boolean isCalledUntilDone() {
        return part != Part.METHOD || operation() != Operation.TRY && operation() != Operation.ACTION;
    }

    public Operation operation() {
        return request.operation();
    }

    @Override
    public String gid() {
        return request.gid();
    }

    @Override
    public String branch() {
        return request.branchId();
    }

    @Override
    public String key() {
        hasGivenKey = true;
        return keyOf(request.gid(), request.branchId());
    }

    /** Whether the application has read the key, as it does for a request to another system. */
    public boolean hasGivenKey() {
        return hasGivenKey;
    }

    /** Stored by banks and others: it never changes. */
    public static String keyOf(String gid, String branchId) {
        return Digests.hex(gid + "\n" + branchId, KEY_CHARS);
    }

    @Override
    public Duration remaining() {
        Duration left = request.timeout().minusNanos(System.nanoTime() - beganNanos);
        return left.isNegative() ? Duration.ZERO : left;
    }

    @Override
    public Map<String, String> headers() {
        return Map.of();
    }

    @Override
    public boolean isBranch() {
        return true;
    }

    @Override
    public void failWith(RuntimeException refusal) {
        checkAtEnd(() -> {
            throw refusal;
        });
    }

    @Override
    public void reportedPending(String transaction) {
        queries.reportedPending(transaction);
    }
}
