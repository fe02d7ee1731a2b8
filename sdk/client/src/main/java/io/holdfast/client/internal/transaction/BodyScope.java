package io.holdfast.client.internal.transaction;

import io.holdfast.client.internal.support.Tasks;
import io.holdfast.client.internal.tenant.TenantScope;
import io.holdfast.client.internal.tenant.Tenants;
import io.holdfast.client.internal.thread.Restriction;
import io.holdfast.client.internal.thread.Scope;
import io.holdfast.client.internal.trace.LogContext;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** The scope of a caller's body, or of a task or an attempt that it has started. */
public final class BodyScope extends Scope implements TenantScope {

    private final OpenTransaction transaction;
    private final @Nullable Attempt attempt;
    /** The thread of a task; null in a body. */
    private final @Nullable Thread taskThread;
    /** Whether the task has called a branch directly, so that the transaction is incomplete until it returns. For its thread only. */
    private boolean isUnitOfWork;

    public BodyScope(OpenTransaction transaction) {
        this(transaction, null, null);
    }

    private BodyScope(OpenTransaction transaction, @Nullable Attempt attempt, @Nullable Thread taskThread) {
        this.transaction = transaction;
        this.attempt = attempt;
        this.taskThread = taskThread;
    }

    /** A task that runs in this transaction on any thread. Its writes are independent. */
    public <T extends @Nullable Object> Callable<T> task(Callable<T> task) {
        Callable<T> withTenant = transaction.withTenant(task);
        return () -> {
            BodyScope scope = new BodyScope(transaction, attempt, Thread.currentThread());
            LogContext logging = transaction.openLogContext();
            try (Restriction.Entry independent = Restriction.lift()) {
                return callIn(scope, withTenant);
            } finally {
                logging.close();
                if (scope.isUnitOfWork) {
                    transaction.activity().exit();
                }
            }
        };
    }

    public Runnable task(Runnable task) {
        return Tasks.wrap(task, this::task);
    }

    public @Nullable Attempt attempt() {
        return attempt;
    }

    BodyScope in(Attempt inner) {
        return new BodyScope(transaction, inner, null);
    }

    /** Called before a plan or a method with several branches joins. */
    public void beforePart() {
        if (attempt != null) {
            attempt.beforeReservation();
        }
    }

    /** Called before a single branch is called. */
    public void beforeBranch() {
        beforePart();
        if (isTaskThread() && !transaction.activity().isRunningHere()) {
            isUnitOfWork = transaction.activity().enter();
        }
    }

    private boolean isTaskThread() {
        return Thread.currentThread().equals(taskThread);
    }

    /**
     * The code of a transaction that has failed stays attached to it, and so does an abandoned attempt. Its caller has gone on without
     * it, so a late call must fail instead of starting a transaction of its own.
     */
    @Override
    public boolean isOver() {
        Activity activity = transaction.activity();
        return activity.isOver() && activity.failure() == null && !transaction.isDiscarded()
                && (attempt == null || !attempt.isAbandoned());
    }

    /** A new request to another service; null if it has nothing to do with the transaction any more. */
    public @Nullable OutgoingRequest request() {
        if (isOver()) {
            return null;
        }
        return attempt == null ? transaction.outgoing() : attempt.send(transaction::outgoing);
    }

    public OpenTransaction transaction() {
        return transaction;
    }

    @Override
    public String gid() {
        return transaction.gid();
    }

    @Override
    public String branch() {
        return "";
    }

    @Override
    public String key() {
        throw new IllegalStateException("key() is available only in a branch method, because a transaction body"
                + " is never redelivered");
    }

    @Override
    public void onOutcome(String listener, String key) {
        beforeBranch();
        transaction.listen(listener, Objects.requireNonNull(key, "key"));
    }

    @Override
    public Duration remaining() {
        return transaction.remaining();
    }

    @Override
    public Map<String, String> headers() {
        if (attempt != null) {
            attempt.requireActive();
        }
        return transaction.joinHeaders();
    }

    @Override
    public Tenants tenants() {
        return transaction.tenants();
    }

    @Override
    public void failWith(RuntimeException refusal) {
        transaction.abort(refusal);
    }
}
