package io.holdfast.agent.connection;

import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.hook.Spring;

/** Vetoes a servlet request that sends its response within a local transaction. Its caller could commit before that has become a branch. */
final class EarlyResponses {

    private EarlyResponses() {
    }

    static void beforeSending() {
        ForwardedXid.received().filter(xid -> xid.equals(Seata.xid()))
                .filter(xid -> Spring.isInWritingTransaction() || LocalTransaction.hasWritesOnThisThread(xid))
                .ifPresent(xid -> GlobalBoundaries.preventCommit(xid,
                        "a request has sent its response within a local transaction. Respond after that has committed"));
    }
}
