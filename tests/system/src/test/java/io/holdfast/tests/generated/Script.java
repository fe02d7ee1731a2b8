package io.holdfast.tests.generated;

import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What one business method does, and what happens to it. Each behaviour and fault occurs once, except for a rejection.
 *
 * @param nested a message that the method sends, or a transaction that it begins
 */
record Script(Behaviour behaviour, Fault fault, @Nullable Transaction nested) {

    static final Script PLAIN = new Script(Behaviour.NONE, Fault.NONE, null);

    Stream<Transaction> transactions() {
        return nested == null ? Stream.empty() : Stream.of(nested);
    }

    /** What application code does. */
    enum Behaviour {
        NONE,
        THROWS,
        REJECTS,
        SAYS_ONGOING,
        HANGS,
        MUTATES_PAYLOAD,
        /** Reads its context, and begins its nested Saga or TCC, on another thread. */
        CHANGES_THREAD,
        /** As its last statement. */
        CATCHES_SQL_ERROR,
        CONTINUES_AFTER_DEADLOCK,
        CONTINUES_AFTER_ROLLBACK,
        /** Runs DDL, which commits on MariaDB, and throws after that. */
        COMMITS_IMPLICITLY;

        boolean needsTransaction() {
            return this == CONTINUES_AFTER_DEADLOCK || this == CONTINUES_AFTER_ROLLBACK || this == COMMITS_IMPLICITLY;
        }
    }

    /** What the environment does. Those of the network do not affect a Try that is called in its own process. */
    enum Fault {
        NONE,
        LOST_REQUEST,
        LOST_RESPONSE,
        DUPLICATE_REQUEST,
        /** The request arrives after its transaction has finished. */
        LATE_REQUEST,
        /** The response arrives after the timeout. */
        LATE_RESPONSE,
        /** The server ends the database session between the method and its commit. */
        KILLED_CONNECTION,
        PARTICIPANT_RESTART,
        COORDINATOR_RESTART;

        boolean isRestart() {
            return this == PARTICIPANT_RESTART || this == COORDINATOR_RESTART;
        }
    }
}
