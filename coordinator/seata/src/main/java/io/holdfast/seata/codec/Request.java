package io.holdfast.seata.codec;

/** A request about a transaction. */
public sealed interface Request {

    MessageType type();

    record Begin(int timeoutMillis, String name) implements Request {
        @Override
        public MessageType type() {
            return MessageType.BEGIN;
        }
    }

    /** A commit, a rollback or a status query. */
    record OfXid(MessageType type, String xid) implements Request {}

    /** The owner of a state machine reports how it has ended. */
    record Report(String xid, GlobalStatus status) implements Request {
        @Override
        public MessageType type() {
            return MessageType.REPORT;
        }
    }

    /** Registers a branch, or asks whether it could lock its rows. */
    @SuppressWarnings("ArrayRecordComponent")
    record OfResource(MessageType type, String xid, BranchType branchType, String resourceId, String lockKey,
            byte[] data) implements Request {}

    /** Clients before 2.7 send neither the resource nor the type of the branch. */
    @SuppressWarnings("ArrayRecordComponent")
    record BranchReport(String xid, long branchId, BranchStatus status, byte[] data) implements Request {
        @Override
        public MessageType type() {
            return MessageType.BRANCH_REPORT;
        }
    }
}
