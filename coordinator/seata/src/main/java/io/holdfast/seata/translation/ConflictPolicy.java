package io.holdfast.seata.translation;

import io.holdfast.core.Reply.LockConflict.Cause;
import io.holdfast.seata.codec.ExceptionCode;
import io.holdfast.seata.codec.MessageType;
import io.holdfast.seata.codec.Messages;
import io.holdfast.seata.codec.Request;
import io.holdfast.seata.session.Client;
import io.holdfast.seata.session.Invocation;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;

/** How long one request waits for row locks, and whether its client may repeat it. Immutable. */
final class ConflictPolicy {

    /** As long as the default 30 retries of a client with the default wait. */
    private static final int FINAL_WAIT_MILLIS = 3_000;
    /** As long as those retries without a wait. The holder may need a response of the same batch. */
    private static final int FINAL_WAIT_IN_BATCH_MILLIS = 300;
    private static final byte[] OPEN_TRANSACTION = "\"autoCommit\":false".getBytes(StandardCharsets.UTF_8);

    private final Invocation invocation;
    private final Request.OfResource request;
    private final TranslationOptions options;

    ConflictPolicy(Invocation invocation, Request.OfResource request, TranslationOptions options) {
        this.invocation = invocation;
        this.request = request;
        this.options = options;
    }

    int waitMillis() {
        if (preventsCommit() || mayLoseBatch()) {
            return invocation.mayWait()
                    ? Math.max(options.lockWaitMillis(), FINAL_WAIT_MILLIS)
                    : FINAL_WAIT_IN_BATCH_MILLIS;
        }
        return invocation.mayWait() ? options.lockWaitMillis() : 0;
    }

    /** @throws IllegalArgumentException if it is the refusal of a guard, after which the transaction must not commit */
    byte[] refusal(Cause cause, String reason) {
        if (preventsCommit()) {
            throw new IllegalArgumentException(notRetryable(reason));
        }
        if (mayLoseBatch()) {
            return Failures.of(invocation, notRetryable(reason));
        }
        return request.type() == MessageType.LOCK_QUERY
                ? Messages.lockable(false)
                : Messages.failure(request.type(), code(cause), reason);
    }

    private String notRetryable(String reason) {
        return "LockKeyConflict, not retryable (" + (mayLoseBatch() ? Risk.BATCH_RETRIES : Risk.IGNORED_CONFLICTS).key()
                + "): " + reason;
    }

    /** Spring discards the exception of a write in a transaction listener. A later request for the same rows need not be its retry. */
    private boolean preventsCommit() {
        return request.type() == MessageType.BRANCH_REGISTER && invocation.client().isJava()
                && !options.accepts(Risk.IGNORED_CONFLICTS);
    }

    /** A Java client retries an auto-commit write by executing it again, when the driver has already emptied its JDBC batch. */
    private boolean mayLoseBatch() {
        if (!invocation.client().isJava() || options.accepts(Risk.BATCH_RETRIES)) {
            return false;
        }
        // Only a query without an xid can be that of a write.
        return request.type() == MessageType.LOCK_QUERY ? request.xid().isEmpty() : !hasOpenTransaction();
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
