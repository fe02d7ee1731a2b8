package io.holdfast.client.internal.caller;

import io.holdfast.client.internal.message.CommitCheck;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.function.BooleanSupplier;
/** A read-write database transaction that a framework has opened for a caller. For its thread, unless a method says otherwise. */
public interface LocalTransaction {

    /** How the work of a member has ended. */
    enum Ending {
        COMMITTED,
        /** With the transaction, or to an earlier savepoint. */
        ROLLED_BACK,
        /** The commit was attempted and has failed, so it may have taken effect. */
        IN_DOUBT
    }

    /** Work of a global transaction that depends on this one. */
    interface Member {

        /** Whether {@link #verify} is certain to throw. */
        default boolean preventsCommit() {
            return false;
        }

        /** Called before the callbacks of the commit. */
        default void committing() {
        }

        /** Called after the last statement of the application. An exception rolls the transaction back. */
        default void verify() {
        }

        /** Called when all members are verified, immediately before the commit. An exception rolls the transaction back. */
        default void prepare() {
        }

        /** Called at the commit if statements have run since {@link #prepare}. An exception prevents the commit. */
        default void verifyAgain() throws SQLException {
        }

        /** Called after the rollback of the whole transaction. An exception replaces that of the application. */
        default void verifyRolledBack() {
        }

        /** Called once, while the connection is still held. */
        void ended(Ending ending);
    }

    /** Work that follows the transaction. */
    interface FollowUp {

        /**
         * @param mayWait false if waiting for participants could keep them from getting a connection
         * @throws io.holdfast.api.UnknownOutcomeException for the caller; any other exception is only logged
         */
        void run(boolean mayWait);
    }

    /** @param isCancelled queries whether the work may be repeated */
    record UnknownCommit(String gid, BooleanSupplier isCancelled) {}

    /** Whether the statements of the calling thread belong to it. For any thread. */
    boolean isCurrent();

    void enlist(Member member);

    /** Runs work on the transaction's thread, before its next statement, savepoint or rollback to a savepoint. For any thread. */
    void beforeNextUse(Runnable work);

    /** Whether it has rolled back to a savepoint since a marker was expected. For any thread. */
    boolean hasReturnedToSavepoint();

    /** Runs at once or, if the next statement selects the database, before that statement. At the latest, it runs before the commit. */
    void whenConnected(Runnable work);

    /** Returns the connection, unless the database is known to have rolled back earlier writes. */
    Connection connection() throws SQLException;

    /**
     * Readies the transaction for a marker, without using its connection.
     *
     * @throws IllegalStateException if it is not on the database of the check
     */
    void expectMarker(CommitCheck check);

    /** Called after Holdfast has run a statement of its own on the connection. */
    void wroteMarker();

    /** Runs after the listeners of the transaction and, if possible, after the release of its connection. */
    void afterwards(FollowUp work);

    /** Replaces the exception of a commit that is {@link Ending#IN_DOUBT}. */
    void report(UnknownCommit commit);
}
