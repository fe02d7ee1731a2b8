package io.holdfast.client.internal.message;

import io.holdfast.api.Operation;
import io.holdfast.api.internal.BranchAddress;
import io.holdfast.api.internal.SignalAddress;
import io.holdfast.client.Message;
import io.holdfast.client.Messages;
import io.holdfast.client.internal.framework.CommitMarkers;
import io.holdfast.client.internal.framework.Commits;
import io.holdfast.client.internal.link.Answer;
import io.holdfast.client.internal.link.BranchRequest;
import io.holdfast.client.internal.link.NewBranch;
import io.holdfast.client.internal.link.Participant;
import io.holdfast.client.internal.outcome.WorkflowRules;
import io.holdfast.client.internal.participant.BranchScope;
import io.holdfast.client.internal.participant.FenceAccess;
import io.holdfast.client.internal.thread.Scope;
import io.holdfast.client.internal.trace.TraceScope;
import io.holdfast.client.internal.trace.Tracing;
import io.holdfast.client.internal.transaction.ClientContext;
import io.holdfast.fence.BranchCall;
import io.holdfast.fence.Delivery;
import io.holdfast.fence.Fence;
import io.holdfast.fence.FenceResult;
import io.holdfast.fence.internal.sdk.DecisionMarker;
import io.holdfast.fence.internal.sdk.MessageMarkers;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The first step of each message, and the callback of a prepared TCC: tells whether its database transaction has committed. The row of
 * the fence is part of that transaction. Every instance of the service can answer. Thread-safe.
 */
public final class CommitCheck implements Participant, Messages, CommitMarkers {

    public static final String STEP = MessageMarkers.BRANCH_ID;
    /** The code with which the check rejects. */
    public static final String ROLLED_BACK = "rolled_back";

    private static final String BRANCH = BranchAddress.COMMIT_CHECK;
    private static final Duration SOON = Duration.ofMillis(5);
    private static final Duration BUSY = Duration.ofMillis(20);
    private static final Duration LOCKED = Duration.ofSeconds(1);
    /** Starts the payload of the check if a Try has sent the message. */
    private static final String FROM_TRY = "\"try:";
    private static final Logger LOG = LoggerFactory.getLogger(CommitCheck.class);

    private final ClientContext client;
    private final Fence fence;
    private final Commits framework;
    private final FenceAccess access;
    private final MessageMarkers markers;
    /** An XA Try locks its marker until its Confirm, which needs a thread and a connection that waiting checks must leave free. */
    private final Semaphore checkOfTry = new Semaphore(1);
    /** Messages whose transactions are about to end in this process. A second connection must not wait for them. */
    private final Set<String> open = ConcurrentHashMap.newKeySet();
    private final Set<String> unsubmitted = ConcurrentHashMap.newKeySet();
    private final UncheckedMessages unchecked = new UncheckedMessages(Duration.ofSeconds(2));

    public CommitCheck(ClientContext client, Fence fence, Commits framework) {
        this.client = client;
        this.fence = fence;
        this.framework = framework;
        this.access = client.participants().accessOfThisService(BRANCH, fence);
        this.markers = new MessageMarkers(fence);
        if (framework.equals(Commits.NONE)) {
            prepareTable();
        }
    }

    /** The first sender may hold the only connection of the pool. A framework does this after its database migrations. */
    private void prepareTable() {
        try {
            fence.id();
        } catch (Exception e) {
            LOG.debug("The fence for messages is not reachable yet", e);
        }
    }

    @Override
    public Commits framework() {
        return framework;
    }

    @Override
    public void open(String gid) {
        open.add(gid);
    }

    @Override
    public void close(String gid) {
        open.remove(gid);
    }

    void ended(String gid) {
        unchecked.add(gid);
        close(gid);
    }

    @Override
    public String addressWithin(Connection transaction) throws SQLException {
        String address = access.addressWithin(transaction).toString();
        markers.requireOwnTable(transaction);
        return address;
    }

    @Override
    public DecisionMarker decisionMarker(String gid, Connection transaction) {
        return new DecisionMarker(fence, gid, transaction);
    }

    /** Called before this process stops taking calls. */
    public void awaitChecks() {
        unchecked.await();
    }

    MessageMarkers markers() {
        return markers;
    }

    /**
     * The first step of a message. Its payload makes the coordinator refuse the same gid with other content.
     *
     * @param digest of the content; empty if no other message can have the gid
     */
    NewBranch step(String digest, Connection transaction) throws SQLException {
        String payload = (Scope.current() instanceof BranchScope branch && branch.operation() == Operation.TRY
                ? FROM_TRY
                : "\"") + digest + "\"";
        String address = access.addressWithin(transaction).toString();
        markers.requireOwnTable(transaction);
        return new NewBranch(STEP, address,
                payload.getBytes(StandardCharsets.UTF_8), List.of());
    }

    /** Matches that step of an existing transaction, wherever its marker is. */
    public static NewBranch stepOnAnyDatabase(String digest) {
        return new NewBranch(STEP, "branch:" + BRANCH, ('"' + digest + '"').getBytes(StandardCharsets.UTF_8),
                List.of());
    }

    /** Whether the database transaction of this thread can hold a marker. */
    public boolean coversTransaction() {
        return markers.areSupported() && framework.isOnDatabaseOfMarkers();
    }

    /** Whether a transaction of this process has written the marker of this gid, and has not submitted it yet. */
    public boolean awaitsCommit(String gid) {
        return unsubmitted.contains(gid);
    }

    Set<String> unsubmitted() {
        return unsubmitted;
    }

    @Override
    public <I> Message then(Consumer<? super I> branch, I input) {
        return new MessagePlan(client, this).then(branch, input);
    }

    @Override
    public Message then(LongConsumer branch, long input) {
        return new MessagePlan(client, this).then(branch, input);
    }

    @Override
    public Message signal(String gid, String name, @Nullable Object value) {
        return signal(gid, name, value, "");
    }

    @Override
    public Message signal(String gid, String name, @Nullable Object value, String id) {
        return new MessagePlan(client, this).startingWith(
                new SignalAddress(client.gids().existing(gid), WorkflowRules.requireName("signal", name), id),
                Signals.payload(name, value));
    }

    @Override
    public String branch() {
        return BRANCH;
    }

    @Override
    public String fence() {
        return access.address().fence();
    }

    @Override
    public Set<Operation> operations() {
        return EnumSet.of(Operation.ACTION, Operation.COMPENSATE);
    }

    @Override
    public Answer call(BranchRequest request) {
        if (request.operation() == Operation.COMPENSATE) {
            // What was committed stays.
            return new Answer.Done(false, null);
        }
        if (open.contains(request.gid())) {
            return new Answer.Ongoing(SOON);
        }
        if (!new String(request.payload(), StandardCharsets.UTF_8).startsWith(FROM_TRY)) {
            return check(request);
        }
        if (!checkOfTry.tryAcquire()) {
            return new Answer.Ongoing(BUSY);
        }
        try {
            return check(request);
        } finally {
            checkOfTry.release();
        }
    }

    private Answer check(BranchRequest request) {
        try (TraceScope trace = client.tracing().delivery(Tracing.Type.MESSAGE, BRANCH, request)) {
            return trace.answered(checkInScope(request));
        }
    }

    private Answer checkInScope(BranchRequest request) {
        BranchScope scope = new BranchScope(request);
        try {
            Answer answer = access.inScope(scope,
                    () -> access.onRouteOfMarker(request, scope, () -> checkMarker(request)));
            if (answer instanceof Answer.Done || answer instanceof Answer.Rejected) {
                unchecked.checked(request.gid());
            }
            return answer;
        } catch (Exception e) {
            return failed(request, e);
        }
    }

    private Answer checkMarker(BranchRequest request) {
        try {
            // Most senders have committed by now.
            FenceResult confirmed = fence.pass(delivery(request, Operation.CONFIRM), () -> null).result();
            if (confirmed.isSuccess()) {
                return new Answer.Done(confirmed == FenceResult.ALREADY_DONE, null);
            }
            // It waits for the transaction. Without its row, one is left that refuses a later attempt with this gid: its message would be lost.
            if (fence.pass(delivery(request, Operation.CANCEL), () -> {
                throw new CommittedException();
            }).result() == FenceResult.EMPTY) {
                return new Answer.Rejected(ROLLED_BACK, "its database transaction was rolled back");
            }
            // It was confirmed before.
            return new Answer.Done(true, null);
        } catch (CommittedException e) {
            return confirm(request);
        } catch (Exception e) {
            return failed(request, e);
        }
    }

    /** So that its row is deleted one day. */
    private Answer confirm(BranchRequest request) {
        try {
            fence.pass(delivery(request, Operation.CONFIRM), () -> null);
            return new Answer.Done(false, null);
        } catch (Exception e) {
            return failed(request, e);
        }
    }

    private static Answer failed(BranchRequest request, Exception why) {
        if (MessageMarkers.isStillLocked(why)) {
            return new Answer.Ongoing(LOCKED);
        }
        LOG.atWarn().setCause(why)
                .log("Cannot determine whether the database transaction of {} committed", request.gid());
        return new Answer.Failed(why.toString());
    }

    /** Undoes the cancel of a row that is there. */
    private static final class CommittedException extends Exception {
        private static final long serialVersionUID = 1L;
    }

    private static Delivery delivery(BranchRequest request, Operation operation) {
        return new Delivery(new BranchCall(request.gid(), STEP, operation), request.timeout());
    }
}
