package io.holdfast.seata.session;

import io.holdfast.seata.codec.BranchType;
import io.holdfast.seata.codec.ExceptionCode;
import io.holdfast.seata.codec.Message;
import io.holdfast.seata.codec.MessageType;
import io.holdfast.seata.codec.Messages;
import io.holdfast.seata.codec.Request;
import org.jspecify.annotations.Nullable;

/**
 * Refuses new work of seata-go unless the operator has allowed that client, because it reports some failures as success. Transactions that
 * have begun can still end. Thread-safe.
 */
final class GoAdmission {

    /** The client reads at most 127 bytes of a message. */
    private static final String REFUSAL = "seata-go can report wrong results, and needs go-clients in the server's seata.acceptedRisks";

    private static final String ANONYMOUS = "this connection has not named its application: set an application id, or retry after the reconnect";

    private final boolean isAllowed;
    private final Rejections rejections;

    GoAdmission(boolean isAllowed, Rejections rejections) {
        this.isAllowed = isAllowed;
        this.rejections = rejections;
    }

    /** The client ignores a negative response, but cannot open a database or create an action without any. */
    boolean ignores(Client client, Message.Registration registration) {
        return registration.type() == MessageType.REGISTER_RM && refuses(client);
    }

    /** The response if the request is refused. An AT branch never is: the client would leave its writes for a later transaction to commit. */
    byte @Nullable [] refusal(Client client, Request request) {
        if (request.type() == MessageType.BEGIN && refuses(client)) {
            return Messages.failure(request.type(), ExceptionCode.BEGIN_FAILED, REFUSAL);
        }
        if (request instanceof Request.OfResource branch && branch.type() == MessageType.BRANCH_REGISTER
                && branch.branchType() != BranchType.AT && refuses(client)) {
            return Messages.failure(request.type(), ExceptionCode.REGISTER_FAILED, REFUSAL);
        }
        return isAnonymousAction(client, request)
                ? Messages.failure(request.type(), ExceptionCode.REGISTER_FAILED, ANONYMOUS)
                : null;
    }

    /** No other connection could be trusted with its phase 2. */
    static boolean isAnonymousAction(Client client, Request request) {
        return client.isAnonymous() && request instanceof Request.OfResource branch
                && branch.type() == MessageType.BRANCH_REGISTER && branch.branchType() == BranchType.TCC;
    }

    private boolean refuses(Client client) {
        if (isAllowed || client.isJava()) {
            return false;
        }
        rejections.logOnce(client.host(), "refused a Seata client: " + REFUSAL + "; see docs/reference/seata.md");
        return true;
    }
}
