package io.holdfast.seata.translation;

import io.holdfast.api.ErrorCode;
import io.holdfast.core.Command;
import io.holdfast.core.Reply;
import io.holdfast.engine.Coordinator;
import io.holdfast.seata.codec.ExceptionCode;
import io.holdfast.seata.codec.GlobalStatus;
import io.holdfast.seata.codec.MessageType;
import io.holdfast.seata.codec.Messages;
import io.holdfast.seata.session.Invocation;
import io.holdfast.seata.session.RequestHandler;
import java.util.concurrent.CompletableFuture;

/** Builds the responses that make a client throw. Thread-safe: no state. */
public final class Failures {

    private Failures() {
    }

    /** The response to a request that has failed, or whose outcome is unknown. */
    public static byte[] of(Invocation invocation, String why) {
        MessageType type = invocation.request().type();
        return switch (type) {
            case BEGIN -> Messages.failure(type, ExceptionCode.BEGIN_FAILED, why);
            case BRANCH_REGISTER -> Messages.failure(type, ExceptionCode.REGISTER_FAILED, why);
            case BRANCH_REPORT -> Messages.failure(type, ExceptionCode.REPORT_FAILED, why);
            case LOCK_QUERY -> Messages.failure(type, ExceptionCode.LOCK_QUERY_FAILED, why);
            default -> unreadable(invocation);
        };
    }

    /**
     * A client returns normally from a commit whatever the response says; only its annotation checks the status, and only since 1.6. So a Java
     * client gets the response to the opposite decision, on which it throws at once. The Go client would panic on that, and gets none.
     */
    static byte[] unreadable(Invocation invocation) {
        if (!invocation.client().isJava()) {
            return RequestHandler.NO_RESPONSE;
        }
        return invocation.request().type() == MessageType.ROLLBACK
                ? Messages.status(MessageType.COMMIT, GlobalStatus.UNKNOWN)
                : Messages.status(MessageType.ROLLBACK, GlobalStatus.TIMEOUT_ROLLBACKING);
    }

    /** Fails like an engine that has stopped if another leader may accept the command. */
    static CompletableFuture<Reply> submit(Coordinator coordinator, Command command) {
        return coordinator.submit(command).thenApply(reply -> {
            if (reply instanceof Reply.Refused refused && isTransient(refused.code(), command)) {
                throw new Coordinator.EngineUnavailable(refused.message());
            }
            return reply;
        });
    }

    /** Only new work is refused under overload, unless the command queue is full. */
    private static boolean isTransient(ErrorCode code, Command command) {
        return code == ErrorCode.NO_LEADER || code == ErrorCode.DRAINING || code == ErrorCode.UNKNOWN_OUTCOME
                || code == ErrorCode.OVERLOADED
                        && !(command instanceof Command.Begin || command instanceof Command.Enlist);
    }
}
