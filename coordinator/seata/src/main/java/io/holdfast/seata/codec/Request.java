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

    /**
     * Holdfast's agent asks for the AT tables of a database, before it uses one of its tables.
     *
     * @param type   the message that carries it: a status query of a transaction manager, or a report of a resource manager
     * @param server the JDBC URL of the database, up to its name
     */
    record AtTables(MessageType type, Use use, String server, String database, String table) implements Request {

        public enum Use {
            /** The table can have undecided rows from now on. */
            AT_WRITE,
            /** The table can have rows that only a global lock protects. */
            AT_LOCK,
            /** The statement relies on the table having neither. */
            UNLOCKED,
            /** A statement has relied on that without a lease, and the table has since turned out to be listed. */
            MISSED
        }
    }

    /** Clients before 2.7 send neither the resource nor the type of the branch. */
    @SuppressWarnings("ArrayRecordComponent")
    record BranchReport(String xid, long branchId, BranchStatus status, byte[] data) implements Request {
        @Override
        public MessageType type() {
            return MessageType.BRANCH_REPORT;
        }

        /** Whether Holdfast's agent forbids the commit. The data is then its reason. */
        public boolean isVeto() {
            return branchId == Long.MIN_VALUE;
        }
    }
}
