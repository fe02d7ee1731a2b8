package io.holdfast.test;

import io.holdfast.api.State;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.Consumer;

/** The coordinator of a test. Its time stands still unless a test moves it. Thread-safe. */
public interface TestCoordinator {

    /**
     * Disturbs the next calls of a method.
     *
     * @param method Try, Confirm, Cancel, Action or Compensate of a branch, for example {@code stock::sell}
     */
    <I> Fault on(Consumer<? super I> method);

    /** Lets time pass until no call is owed to any participant. */
    void settle();

    /** Lets this time pass, with everything that is due in it. */
    void advance(Duration time);

    /** Ends the coordinator as a crash would, and starts it again with what it had stored. */
    void restart();

    /** The state of the latest transaction, once nothing moves without time. */
    State last();

    /**
     * The state of a transaction, once nothing moves without time.
     *
     * @throws io.holdfast.api.NoTransactionException if there is none with this id
     */
    State state(String gid);

    /**
     * Checks a participant of this test: calls it in every legal order, repeated, late, lost and at once.
     *
     * @param method Try or Action, for example {@code stock::reserve}
     * @param input  what it gets. What Confirm makes final is used up, so take something that no other test needs
     */
    <I> Check check(Consumer<? super I> method, I input);

    /** A check that has not begun. */
    interface Check {

        /**
         * Says what the calls move.
         *
         * @param amounts returns numbers with names: a map, a record, or one number
         */
        Check watching(Callable<?> amounts);

        /**
         * Runs the check.
         *
         * @throws AssertionError        if a rule is broken; the message shows the calls and what is wrong
         * @throws IllegalStateException if the participant cannot be checked as it stands
         */
        void run();
    }

    /** What happens to a call. */
    interface Fault {

        /** So many calls are lost on their way. */
        void fails(int times);

        /** The call is done, but its answer is lost. */
        void losesAnswer();

        /** The call is lost, and arrives after the Cancel or Compensate of its branch. */
        void arrivesLate();

        /** The call arrives twice at once. */
        void arrivesTwice();

        /** The participant dies before it commits. */
        void crashes();

        /** The method says no. */
        void rejects(String code);

        /** The Try of a branch that no participant of the test does returns this. */
        void answers(Object value);
    }
}
