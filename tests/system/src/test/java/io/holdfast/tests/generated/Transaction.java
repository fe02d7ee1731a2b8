package io.holdfast.tests.generated;

import java.util.List;
import java.util.stream.Stream;

/**
 * A global transaction in a program.
 *
 * @param id             unique among the transactions and calls of its program
 * @param mutatesPayload whether the caller overwrites each payload after it has handed it over
 * @param losesResponse  whether the coordinator's response to the deciding request is lost
 */
record Transaction(int id, Style style, Ending ending, boolean mutatesPayload, boolean losesResponse,
        List<Call> calls) {

    /** The API that begins it. */
    enum Style {
        TCC, SAGA, MESSAGE
    }

    /** What the caller does after its calls. */
    enum Ending {
        RETURNS,
        /** The body of a TCC throws, or the database transaction of a message does. */
        THROWS,
        /** Cancels a Saga as soon as one of its actions has begun. */
        CANCELS,
        /** Cancels a Saga whose last action never stops responding "ongoing". */
        CANCELS_WHILE_WAITING,
        /** Catches an SQL error after it has sent a message. */
        CATCHES_SQL_ERROR,
        /** Sends the message from Spring's {@code beforeCommit} callback. */
        SENDS_BEFORE_COMMIT,
        /** Sends the message from Spring's {@code afterCommit} callback. */
        SENDS_AFTER_COMMIT
    }

    Transaction with(List<Call> others) {
        return new Transaction(id, style, ending, mutatesPayload, losesResponse, others);
    }

    /** The calls, with each workflow replaced by its steps. */
    Stream<Call> leaves() {
        return calls.stream().flatMap(call -> call.kind() == Kind.WORKFLOW ? call.steps().stream() : Stream.of(call));
    }

    Stream<Call> allCalls() {
        return calls.stream().flatMap(Call::withDescendants);
    }
}
