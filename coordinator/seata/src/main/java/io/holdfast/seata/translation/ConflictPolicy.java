package io.holdfast.seata.translation;

import io.holdfast.core.Reply.LockConflict.Cause;
import io.holdfast.core.lock.RowLocks;
import io.holdfast.seata.codec.ExceptionCode;
import io.holdfast.seata.codec.MessageType;
import io.holdfast.seata.codec.Messages;
import io.holdfast.seata.codec.Request;
import io.holdfast.seata.session.Client;
import io.holdfast.seata.session.Invocation;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

/**
 * How long one request waits for row locks, and whether its client may repeat it. Immutable.
 *
 * <p>A Java client retries an auto-commit write by executing it again. If that is a JDBC batch, the driver has emptied it by then, and the
 * retry succeeds without writing. The request does not tell, so unless the agent repairs that retry, such a write waits once, and longer.
 */
final class ConflictPolicy {

    /** As long as the default 30 retries of a client with the default wait. */
    private static final int FINAL_WAIT_MILLIS = 3_000;
    /** As long as those retries without a wait. The holder may need a response of the same merged request. */
    private static final int FINAL_WAIT_IF_MERGED_MILLIS = 300;
    private static final byte[] OPEN_TRANSACTION = "\"autoCommit\":false".getBytes(StandardCharsets.UTF_8);

    private final Invocation invocation;
    private final Request.OfResource request;
    private final RowLocks locks;
    private final int lockWaitMillis;
    private final long startNanos = System.nanoTime();

    ConflictPolicy(Invocation invocation, Request.OfResource request, RowLocks locks, int lockWaitMillis) {
        this.invocation = invocation;
        this.request = request;
        this.locks = locks;
        this.lockWaitMillis = lockWaitMillis;
    }

    int waitMillis() {
        if (mayLoseBatch()) {
            return invocation.mayWait() ? Math.max(lockWaitMillis, FINAL_WAIT_MILLIS) : FINAL_WAIT_IF_MERGED_MILLIS;
        }
        return invocation.mayWait() ? lockWaitMillis : 0;
    }

    byte[] refusal(Cause cause, String reason) {
        if (isFinal()) {
            return Failures.of(invocation, "LockKeyConflict, not retried without Holdfast's agent: " + reason);
        }
        return request.type() == MessageType.LOCK_QUERY
                ? Messages.lockable(false)
                : Messages.failure(request.type(), code(cause), reason);
    }

    /** A write of one row that could not wait, as for a holder that rolls back, is repeated as on Seata. */
    private boolean isFinal() {
        return mayLoseBatch() && (locks.rows().size() > 1
                || TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos) >= FINAL_WAIT_MILLIS / 2);
    }

    private boolean mayLoseBatch() {
        // Only a query without an xid can be that of a write.
        return invocation.client().lacksAgent()
                && (request.type() == MessageType.LOCK_QUERY ? request.xid().isEmpty() : !hasOpenTransaction());
    }

    /** Clients before 1.5 do not say so. */
    private boolean hasOpenTransaction() {
        return ByteBufUtil.indexOf(Unpooled.wrappedBuffer(OPEN_TRANSACTION),
                Unpooled.wrappedBuffer(request.data())) >= 0;
    }

    /** A client whose own transaction is open keeps its database locks while it retries. */
    private ExceptionCode code(Cause cause) {
        if (cause == Cause.BUSY || !invocation.client().isJava() || !hasOpenTransaction()) {
            return ExceptionCode.LOCK_CONFLICT;
        }
        return invocation.client().version() >= Client.VERSION_2_0
                ? ExceptionCode.LOCK_CONFLICT_FAIL_FAST_2
                : ExceptionCode.LOCK_CONFLICT_FAIL_FAST_1;
    }
}
