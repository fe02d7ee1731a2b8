package io.holdfast.client;

import io.holdfast.api.NoTransactionException;
import io.holdfast.client.internal.caller.BodyScope;
import io.holdfast.client.internal.participant.BranchScope;
import io.holdfast.client.internal.propagation.Coroutines;
import io.holdfast.client.internal.propagation.OutgoingRequest;
import io.holdfast.client.internal.propagation.OutsideScope;
import io.holdfast.client.internal.propagation.Scope;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/** The transaction of the body or branch that runs on this thread. */
public interface TransactionContext {

    /** @throws NoTransactionException if this thread runs none */
    static TransactionContext current() {
        Scope scope = Scope.current();
        if (scope == null) {
            throw new NoTransactionException("", "there is no transaction on this thread", null);
        }
        return scope;
    }

    String gid();

    /** The id of the branch that runs; empty in a body. */
    String branch();

    /**
     * An idempotency key for banks and other services: 32 characters {@code 0-9 a-f}, the same at every delivery of this branch, in every
     * version.
     *
     * @throws IllegalStateException in a body, which has none
     */
    String key();

    /** The tenant of the transaction; null for none. */
    @Nullable
    String tenant();

    /** The time left for this call, or until the deadline. */
    Duration remaining();

    /**
     * To send with one request to another service, so that it joins the transaction. Holdfast does not see the response, so two such
     * requests to the same URI that make the same reservations count as a retry and cancel the transaction. Prefer {@link #send}.
     */
    Map<String, String> headers();

    /** Sends one HTTP request. */
    interface Request<R> {

        /** Adds the headers to the request, and returns the complete response. */
        R send(Map<String, String> headers) throws Exception;
    }

    /**
     * Sends a request that joins the transaction, with any HTTP client. If it throws or its status is 400 or higher, its reservations are
     * never confirmed, so it may be retried.
     *
     * @param status returns the HTTP status of a response
     */
    default <R> R send(Request<R> request, ToIntFunction<? super R> status) throws Exception {
        OutgoingRequest outgoing = OutgoingRequest.begin(this);
        if (outgoing == null) {
            return request.send(Map.of());
        }
        try {
            R response = request.send(Map.of(OutgoingRequest.headerName(), outgoing.header()));
            outgoing.answered(status.applyAsInt(response));
            return response;
        } catch (Throwable e) {
            outgoing.lost();
            throw e;
        }
    }

    /**
     * Runs code of a body outside its transaction. Its writes and requests remain whatever the outcome is, as those of an audit log should.
     *
     * @throws IllegalStateException in a branch, whose writes belong to the transaction of its fence, and if the body has changed
     *                               entities that the code would save
     */
    static void independently(Runnable code) {
        if (Scope.current() instanceof BranchScope branch) {
            throw new IllegalStateException("branch " + branch.branch() + " cannot leave its transaction. Use"
                    + " REQUIRES_NEW, and name the fence in holdfast.branches.NAME.fence");
        }
        Runnable block = () -> Scope.runIn(OutsideScope.INSTANCE, code);
        if (Scope.current() instanceof BodyScope body) {
            body.transaction().surroundings().beforeIndependentWrites();
            body.transaction().checks().runIndependentBlock(block);
        } else {
            block.run();
        }
    }

    /** Runs tasks in the transaction that is current when they are given. A task is detached from it when it has ended. */
    static Executor propagating(Executor executor) {
        return task -> executor.execute(propagating(task));
    }

    /** A task that runs in the transaction that is current now. */
    static <T extends @Nullable Object> Callable<T> propagating(Callable<T> task) {
        Scope scope = Scope.current();
        return scope instanceof BodyScope body ? body.task(task) : () -> Scope.callIn(OutsideScope.ifNull(scope), task);
    }

    /** A task that runs in the transaction that is current now. */
    static Runnable propagating(Runnable task) {
        Scope scope = Coroutines.scopeOf(task);
        return scope instanceof BodyScope body ? body.task(task) : () -> Scope.runIn(OutsideScope.ifNull(scope), task);
    }
}
