package io.holdfast.client.internal.transaction;

import io.holdfast.api.CancelledException;
import io.holdfast.api.ErrorCode;
import io.holdfast.client.Outcome;
import io.holdfast.client.internal.contract.Contract;
import io.holdfast.client.internal.framework.Surroundings;
import io.holdfast.client.internal.header.JoinHeader;
import io.holdfast.client.internal.header.SentRequests;
import io.holdfast.client.internal.link.Choice;
import io.holdfast.client.internal.link.NewBranch;
import io.holdfast.client.internal.link.NoAnswerException;
import io.holdfast.client.internal.link.RefusedException;
import io.holdfast.client.internal.link.Registration;
import io.holdfast.client.internal.link.TransactionStatus;
import io.holdfast.client.internal.outcome.OutcomeCallback;
import io.holdfast.client.internal.outcome.OutcomeCallbacks;
import io.holdfast.client.internal.outcome.Reasons;
import io.holdfast.client.internal.outcome.TenantCallback;
import io.holdfast.client.internal.participant.ClientIntrospection;
import io.holdfast.client.internal.participant.Listener;
import io.holdfast.client.internal.payload.Payloads;
import io.holdfast.client.internal.tenant.Tenants;
import io.holdfast.client.internal.thread.BranchTenant;
import io.holdfast.client.internal.thread.Restriction;
import io.holdfast.client.internal.thread.ThreadContexts;
import io.holdfast.client.internal.trace.LogContext;
import io.holdfast.client.internal.trace.TraceLocation;
import io.holdfast.client.internal.trace.TraceScope;
import io.holdfast.client.internal.transaction.TryCall.Held;
import io.holdfast.client.internal.transaction.TryCall.Planned;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * A TCC in which this process calls branches and other services. The subclasses are its roles: it has begun, resumed or joined the
 * transaction. Thread-safe, because a body may call branches on several threads.
 */
public abstract sealed class OpenTransaction permits DecidingTransaction, JoinedTransaction {

    private static final Map<Progress, Set<Progress>> TRANSITIONS = Map.of(
            Progress.RUNNING, Set.of(Progress.COMPLETE, Progress.DISCARDED),
            Progress.COMPLETE, Set.of(Progress.DISCARDED));

    final ClientContext client;
    private final @Nullable String callingBranch = ClientIntrospection.currentBranch();
    final String gid;
    final Terms terms;
    /** Begins the ids of the branches, so that several callers of one transaction have different ones. */
    private final String prefix;
    private final long beganNanos = System.nanoTime();
    private final Map<String, Integer> numbers = new HashMap<>();
    private final Activity activity = new Activity();
    private final OutcomeCallbacks callbacks = new OutcomeCallbacks();
    private final SentRequests requests;
    private final StateMachine<Progress> progress = new StateMachine<>(Progress.RUNNING, TRANSITIONS);
    private volatile TraceLocation trace = TraceLocation.NONE;

    /**
     * What a plan says of a transaction.
     *
     * @param isNamed  whether another attempt may have the same gid
     * @param deadline bounds Trys and decision
     * @param limit    how long to wait for each answer of the coordinator
     */
    public record Terms(boolean isNamed, Duration deadline, Map<String, String> labels, Duration limit) {}

    /** How far the part of this process is. Each role has its own states for what the coordinator knows. */
    private enum Progress {
        RUNNING,
        /** All of its work has succeeded. */
        COMPLETE,
        /** It must not be confirmed. */
        DISCARDED
    }

    OpenTransaction(ClientContext client, String gid, Terms terms, String prefix, SentRequests requests) {
        this.client = client;
        this.gid = gid;
        this.terms = terms;
        this.prefix = prefix;
        this.requests = requests;
        ThreadContexts.beforeTransaction();
    }

    /**
     * Registers branches. Even without any, the transaction then exists and has this process as a part.
     *
     * @return false if this attempt was made before, or another request has decided
     */
    public abstract boolean register(List<Planned> planned);

    /** Takes note of a Try that has succeeded, and of what its Confirm receives. */
    abstract void tried(Planned planned, byte @Nullable [] result);

    final TraceLocation trace() {
        return trace;
    }

    /** Whether the database transaction of this thread ends only after this global transaction's body. */
    public boolean isInOwnLocalTransaction() {
        return false;
    }

    /** As {@link #abort}. It also prevents a commit that would decide the transaction. */
    void abortEvenAfterBody(RuntimeException why) {
        abort(why);
    }

    /** Sets the parent of the begin, the Trys and the decision, on whichever threads they run. */
    public void traceFrom(TraceLocation location) {
        trace = location;
    }

    /** Empty if the transaction has none. */
    public String xTraceId() {
        return trace.context().xTraceId();
    }

    /** Identifies this transaction in the log lines of the current thread. */
    public LogContext openLogContext() {
        return new LogContext(gid, trace.context());
    }

    /** Wraps code whose transactions name this one as their parent, also in a joined request or a task. */
    public Runnable asParentOf(Runnable code) {
        // The coordinator refuses a child without a tenant if its parent has one.
        if (BranchTenant.ofGid(gid) != null && client.tenants().ofApplication() == null
                && client.link().identity().tenant(terms.limit()) == null
                || TraceScope.current().gid().equals(gid)) {
            return code;
        }
        return () -> {
            TraceScope parent = TraceScope.resume(trace);
            try (parent) {
                code.run();
            }
        };
    }

    /** What the thread of a body or handler may do if no database transaction decides. */
    public Restriction readOnly() {
        return new Restriction(Restriction.Access.READ, "in global transaction " + gid
                + ", outside a branch, so a cancellation would not revert it. Move it into a branch, or add"
                + " @Transactional to the method that begins the global transaction. If it should persist in any"
                + " case, use REQUIRES_NEW or TransactionContext.independently", this::abort);
    }

    /** Whether the commit of this thread's database transaction decides, so that its writes share the outcome. */
    public boolean isDecidedHere() {
        return false;
    }

    public Surroundings surroundings() {
        return client.surroundings();
    }

    /** Adds a callback that runs as the tenant of this thread. Returns false after the outcome. */
    public boolean addCallback(OutcomeCallback callback) {
        return callbacks.add(new TenantCallback(client.tenants().selected(), callback));
    }

    public OutcomeCallbacks callbacks() {
        return callbacks;
    }

    /** Whether another service decides, so that this process does not learn the outcome. */
    public boolean isGuest() {
        return this instanceof JoinedTransaction;
    }

    public Activity activity() {
        return activity;
    }

    public SentRequests requests() {
        return requests;
    }

    /** Whether the part of this process has ended without success. */
    boolean isDiscarded() {
        return progress.is(Progress.DISCARDED);
    }

    /** Whether this is a request that arrived with no time left. It can reserve nothing. */
    public boolean isExpired() {
        return false;
    }

    public String gid() {
        return gid;
    }

    Duration remaining() {
        Duration left = terms.deadline().minusNanos(System.nanoTime() - beganNanos);
        return left.isNegative() ? Duration.ZERO : left;
    }

    /** Gives a call its branch id. */
    public Planned plan(Contract contract, @Nullable Object input) {
        // The address needs the id of the fence, which may be in a database.
        client.surroundings().beforeWaiting();
        String address;
        try (Restriction.Entry ownStatements = Restriction.lift()) {
            address = client.participants().address(contract);
        }
        client.participants().introspection().recordCall(contract, callingBranch);
        return plan(contract, "", address, contract.input(input).json(), input);
    }

    /** Gives a listener its branch. It has no Try, so {@link #withoutTry} follows its registration. */
    public Planned plan(Listener listener, String key) {
        client.surroundings().beforeWaiting();
        try (Restriction.Entry ownStatements = Restriction.lift()) {
            return plan(listener.contract(), Listener.ID_PREFIX, listener.address(), Payloads.write(key), key);
        }
    }

    public void withoutTry(Planned listener) {
        tried(listener, null);
    }

    /** Adds a listener from the body. */
    void listen(String name, String key) {
        var unused = within(() -> {
            Planned listener = plan(client.participants().listener(name), key);
            registerInBody(List.of(listener));
            withoutTry(listener);
            return listener;
        });
    }

    private Planned plan(Contract contract, String idPrefix, String address, byte[] payload, @Nullable Object input) {
        int number;
        synchronized (numbers) {
            number = numbers.merge(contract.name(), 1, Integer::sum);
        }
        String branchId = client.tenants().branchId(prefix + idPrefix + contract.name() + "." + number,
                BranchTenant.ofGid(gid));
        return new Planned(contract, new NewBranch(branchId, address, payload,
                List.of()), input);
    }

    static List<NewBranch> branchesOf(List<Planned> planned) {
        return planned.stream().map(Planned::branch).toList();
    }

    /**
     * Adds branches to the transaction, which has begun.
     *
     * @param awaitsTrys whether another process may decide, so that the coordinator has to be told when their Trys have succeeded
     */
    final void addBranches(List<NewBranch> branches, boolean awaitsTrys) {
        try {
            if (!branches.isEmpty()) {
                client.link().register(gid, new Registration(branches, awaitsTrys, List.of(), terms.limit()));
            }
        } catch (NoAnswerException e) {
            throw new CancelledException(gid, "a branch could not be registered: " + e.getMessage(), e);
        }
    }

    final RuntimeException refusedBranch(RefusedException refused) {
        if (refused.code() == ErrorCode.NOT_FOUND) {
            return refused.asNotFound(gid);
        }
        TransactionStatus now = refused.transaction();
        return new CancelledException(gid,
                now == null || now.reason().isEmpty() ? String.valueOf(refused.getMessage()) : now.reason(), refused);
    }

    /** Only once: after an outage, another request can still resume the transaction, or its owner cancels it. */
    void sendCancel(Choice cancel) {
        client.link().decide(gid, cancel);
    }

    final void requestCancel(Throwable cause) {
        // An interrupted thread gets no response, and the reservations would stay until the deadline.
        boolean wasInterrupted = Thread.interrupted();
        try {
            sendCancel(Choice.cancel(Reasons.toSend(cause), terms.limit()).traced(trace.context()));
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Registers branches that the body calls. Their Trys may run only after that: no other branch is ever cancelled. */
    public void registerInBody(List<Planned> planned) {
        if (!register(planned)) {
            throw new CancelledException(gid,
                    client.outcomes().await(gid, Duration.ZERO) instanceof Outcome.Cancelled<?> cancelled
                            ? cancelled.reason()
                            : "another request has already decided transaction " + gid,
                    null);
        }
    }

    /** Registers a branch and calls its Try. Called by stand-ins. */
    public @Nullable Object call(Contract contract, @Nullable Object input) throws Exception {
        return within(() -> {
            LocalWork.beforeBranch(this);
            Planned planned = plan(contract, input);
            registerInBody(List.of(planned));
            return attempt(planned);
        });
    }

    /**
     * Does a part of the transaction. If it fails, the transaction is cancelled, whether or not the body catches the exception. A part counts
     * as running before it registers a branch: a body that ended then would confirm a branch that was never tried.
     */
    public <T extends @Nullable Object, E extends Exception> T within(Part<T, E> part) throws E {
        if (!activity.enter()) {
            throw ended();
        }
        return entered(() -> {
            if (isExpired()) {
                throw new CancelledException(gid, "this request cannot join transaction " + gid + ": it was sent"
                        + " after the body ended or the transaction was cancelled. Wait for the request in the body,"
                        + " or send it in TransactionContext.independently",
                        null);
            }
            return part.run();
        });
    }

    /** For a branch that is called too late. */
    public CancelledException ended() {
        return new CancelledException(gid, "transaction " + gid + " has ended before this call. Wait for all"
                + " branch calls in the transaction body, or wrap the task in TransactionContext.independently", null);
    }

    private <T extends @Nullable Object, E extends Exception> T entered(Part<T, E> part) throws E {
        try {
            return part.run();
        } catch (Throwable e) {
            abort(e);
            throw e;
        } finally {
            activity.exit();
        }
    }

    /** Makes sure that the transaction is cancelled, whatever the body does next. */
    public void abort(Throwable why) {
        if (!activity.isOver() && activity.fail(why)) {
            onFirstFailure(why);
        }
    }

    void onFirstFailure(Throwable why) {
    }

    /** Something that a transaction does. */
    public interface Part<T extends @Nullable Object, E extends Exception> {
        T run() throws E;
    }

    /** Calls the Try of a registered branch. */
    @Nullable
    Object attempt(Planned planned) throws Exception {
        Held held = new TryCall(client, this, planned).run(trace);
        tried(planned, held.kept());
        return held.value();
    }

    /** A request to another service, whose branches join this transaction. After the end it is expired. */
    OutgoingRequest outgoing() {
        OutgoingRequest request = request(nextCall(true));
        LocalWork.beforeRequest(this, request);
        return request;
    }

    private OutgoingRequest request(JoinHeader header) {
        return new OutgoingRequest(this, header, header.signedWith(client.settings().token(), client.link()));
    }

    /** The headers of a request of which this transaction does not hear whether it is answered. */
    Map<String, String> joinHeaders() {
        return nextCall(false).signedWith(client.settings().token(), client.link());
    }

    /** Runs code as the tenant of the transaction. */
    public <T extends @Nullable Object> T asTenant(Callable<T> code) throws Exception {
        return client.tenants().joining(gid, code);
    }

    /** Runs code as the transaction's tenant, on the thread that has begun, resumed or received it. */
    public <T extends @Nullable Object> T onOwnThread(Callable<T> code) throws Exception {
        return client.tenants().onOwnThread(gid, code);
    }

    public Tenants tenants() {
        return client.tenants();
    }

    /** Wraps a task so that it runs as the tenant of this thread, or else {@link #asTenant}. */
    <T extends @Nullable Object> Callable<T> withTenant(Callable<T> task) {
        return client.tenants().<T>carry(Tenants.isManaged() ? task : () -> asTenant(task));
    }

    private JoinHeader nextCall(boolean isObserved) {
        if (isExpired() || !activity.enter()) {
            return expiredCall();
        }
        return entered(() -> {
            client.tenants().requireTenantOf(gid);
            // The other service can only join what exists.
            registerInBody(List.of());
            // Without any time, the receiver would take it for a late request and allow its writes.
            return new JoinHeader(gid, requests.next(isObserved),
                    Duration.ofMillis(Math.max(1, remaining().toMillis())));
        });
    }

    private JoinHeader expiredCall() {
        return new JoinHeader(gid, requests.next(false), Duration.ZERO);
    }

    /** A request has no response, or only a part of one. */
    public void lost(String path) {
        requests.giveUp(path);
    }

    /** The response to a request is not used, even if it reports success. */
    public void abandon(String path) {
        requests.giveUp(path);
    }

    /** Ends the part of this process, after waiting for running work until the deadline. Returns why it cannot be confirmed; null if it can. */
    public @Nullable Throwable finish() {
        if (!activity.isIdle()) {
            client.surroundings().beforeWaiting();
            activity.awaitIdle(remaining());
        }
        if (!activity.end()) {
            activity.fail(new CancelledException(gid, "a branch call, or a task that calls branches, was still"
                    + " running at the deadline. Wait for it in the transaction body", null));
        }
        Throwable failure = activity.failure();
        progress.advanceTo(failure == null ? Progress.COMPLETE : Progress.DISCARDED);
        return failure;
    }

    /** Ends the part of this process without success. */
    public void discard() {
        progress.advanceTo(Progress.DISCARDED);
        activity.end();
    }
}
