package io.holdfast.tests.generated;

import io.holdfast.api.Decision;
import java.util.Set;

/** The database transaction of a Spring caller, whose commit decides its TCC. */
record LocalTransaction(Scope scope, Event event) {

    /** An outer transaction writes to this account before the TCC begins. The body writes to the account with the id of the TCC. */
    static final int OUTER_ACCOUNT = 0;

    /** Where the database transaction begins. */
    enum Scope {
        /** One method has {@code @GlobalTransaction} and {@code @Transactional}. */
        SAME_METHOD,
        /** A {@code @Transactional} method calls a {@code @GlobalTransaction} method. */
        OUTER_METHOD,
        /** A {@code TransactionTemplate} runs a plan. */
        OUTER_TEMPLATE
    }

    /** What happens to it. Unless stated otherwise, this is the last step before the commit, so in an outer scope the body has ended. */
    enum Event {
        NONE,
        THROWS,
        SETS_ROLLBACK_ONLY,
        /** Catches the exception of a participating transaction, which has marked the whole one as rollback-only. */
        CATCHES_INNER_ROLLBACK,
        CATCHES_SQL_ERROR,
        CONTINUES_AFTER_DEADLOCK,
        CONTINUES_AFTER_ROLLBACK,
        /** Runs DDL, which commits on MariaDB, and then throws. */
        COMMITS_IMPLICITLY,
        /** Recovers from an SQL error with a savepoint that was set after the Trys. */
        ROLLS_BACK_TO_LATER_SAVEPOINT,
        /** The body rolls back to a savepoint that it set before its calls, which undoes those that are local. */
        ROLLS_BACK_SAVEPOINT_AROUND_CALLS,
        RELEASES_SAVEPOINT_AROUND_TCC,
        ROLLS_BACK_SAVEPOINT_AROUND_TCC,
        /** Ignores an exception of the TCC and tries to commit. */
        CATCHES_FAILURE_OF_TCC,
        THROWS_BEFORE_COMMIT,
        /** The session is killed between the last callback and COMMIT. */
        LOSES_CONNECTION_AT_COMMIT;

        boolean needsOuterScope() {
            return this == RELEASES_SAVEPOINT_AROUND_TCC || this == ROLLS_BACK_SAVEPOINT_AROUND_TCC
                    || this == CATCHES_FAILURE_OF_TCC;
        }

        /** Whether the caller asks for a rollback, so that a normal return does not mean success. */
        boolean requestsRollback() {
            return this == SETS_ROLLBACK_ONLY || this == ROLLS_BACK_SAVEPOINT_AROUND_TCC;
        }

        /** The decisions that are correct if nothing else fails. */
        Set<Decision> decisions(Dbms dbms) {
            return switch (this) {
                case NONE, ROLLS_BACK_TO_LATER_SAVEPOINT, RELEASES_SAVEPOINT_AROUND_TCC, CATCHES_FAILURE_OF_TCC ->
                    Set.of(Decision.CONFIRM);
                case THROWS, COMMITS_IMPLICITLY, SETS_ROLLBACK_ONLY, CATCHES_INNER_ROLLBACK, CONTINUES_AFTER_ROLLBACK,
                        ROLLS_BACK_SAVEPOINT_AROUND_TCC, THROWS_BEFORE_COMMIT ->
                    Set.of(Decision.CANCEL);
                case CATCHES_SQL_ERROR -> Set.of(dbms.survivesErrors() ? Decision.CONFIRM : Decision.CANCEL);
                // The database chooses the victim of a deadlock, and kills a session asynchronously.
                case CONTINUES_AFTER_DEADLOCK, LOSES_CONNECTION_AT_COMMIT, ROLLS_BACK_SAVEPOINT_AROUND_CALLS ->
                    Set.of(Decision.values());
            };
        }
    }
}
