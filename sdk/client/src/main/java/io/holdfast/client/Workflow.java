package io.holdfast.client;

import io.holdfast.api.OngoingException;
import io.holdfast.api.RejectedException;
import io.holdfast.fence.Fence;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Entry point for durable workflow steps. A workflow is a Saga action that uses {@link Fence#steps}. The coordinator retries the action,
 * on any instance, until it completes. On replay, a recorded step returns its stored result instead of running again.
 * <p>
 * Each step commits in one database transaction with its record. The code between steps must be deterministic: it may depend only on the
 * input and on earlier step results. Call steps sequentially on the thread of the action; any other use throws
 * {@link IllegalStateException}. With Spring, so does a database statement between steps, unless it is in
 * {@link TransactionContext#independently}.
 * <p>
 * A {@link RejectedException} from a step is recorded, so the action can catch it and take another path. An {@link OngoingException}
 * commits the writes of the step and schedules another run. After any other exception the step is retried.
 *
 * <pre>{@code
 * void book(JdbcTemplate db, String seat) {
 *     Workflow.step("assign",
 *             () -> db.update("insert into assigned_seats values (?)", seat),
 *             () -> db.update("delete from assigned_seats where seat = ?", seat));
 *     String ticket = Workflow.step("number", String.class, () -> UUID.randomUUID().toString());
 *     Workflow.step("issue", () -> db.update("insert into tickets values (?, ?)", ticket, seat));
 * }
 * }</pre>
 */
public final class Workflow {

    private Workflow() {
    }

    /**
     * Runs a step, unless it is already recorded.
     *
     * @param name a display name of at most {@value RecordedSteps#MAX_NAME_CHARS} characters. Keep the names and order of steps unchanged
     *         until all workflows that use them have finished
     */
    public static void step(String name, Runnable work) {
        Implementations.INSTANCE.step(name, Void.class, returningNothing(work), null);
    }

    /**
     * Runs a step that can be compensated.
     *
     * @param undo runs in reverse step order if the workflow is rejected or cancelled, and is retried until it succeeds. It has the same
     *         {@link TransactionContext#key} as the step. It also runs if the step is cancelled while waiting; if the step had written
     *         nothing, the writes of the undo are rolled back
     */
    public static void step(String name, Runnable work, Runnable undo) {
        Implementations.INSTANCE.step(name, Void.class, returningNothing(work), nothing -> undo.run());
    }

    /**
     * Runs a step and returns its result, or returns the recorded result on replay.
     *
     * @param result the result type; the JSON of a result is limited to {@value RecordedSteps#MAX_RESULT_CHARS} characters
     */
    public static <T extends @Nullable Object> T step(String name, Class<T> result, Callable<T> work) {
        return Implementations.INSTANCE.step(name, result, work, null);
    }

    /**
     * Runs a step that has a result and can be compensated.
     *
     * @param undo receives the result of the step; see {@link #step(String, Runnable, Runnable)}
     */
    public static <T extends @Nullable Object> T step(String name, Class<T> result, Callable<T> work,
            Consumer<? super T> undo) {
        return Implementations.INSTANCE.step(name, result, work, undo);
    }

    /**
     * Waits for a signal, without occupying a thread or a connection. A signal that has arrived earlier is taken at once. Signals with the
     * same name are received in their order, each by one wait.
     * <p>
     * The run ends here, and is replayed when the wait is over. Do not wait in a step, or rely on a {@code finally} block around the wait.
     *
     * @param name    1 to 100 characters
     * @param timeout counts from the first time that the workflow reaches the wait. Zero or less only takes a signal that has arrived
     * @return the value of the signal, or empty after the timeout
     * @see Holdfast#signal
     */
    public static <T> Optional<T> await(String name, Class<T> type, Duration timeout) {
        return Optional.ofNullable(Implementations.INSTANCE.await(name, type, timeout));
    }

    /** As {@link #await(String, Class, Duration)}, for a signal whose value does not matter. Returns whether it has arrived. */
    public static boolean await(String name, Duration timeout) {
        return Implementations.INSTANCE.await(name, timeout);
    }

    /** Waits for a duration, as {@link #await(String, Class, Duration)} does. Time does not pass while the coordinator is down. */
    public static void sleep(Duration duration) {
        Implementations.INSTANCE.sleep(duration);
    }

    /**
     * Returns whether a code change applies to this workflow: false if it may already have passed this point without the change. The answer
     * for a name is the same in every replay. Keep the call until all workflows that have reached it are finished.
     *
     * <pre>{@code
     * void ship(Runnable checkAddress, Runnable print) {
     *     if (Workflow.patched("check-address")) {
     *         Workflow.step("check address", checkAddress);
     *     }
     *     Workflow.step("print label", print);
     * }
     * }</pre>
     *
     * @param name 1 to 100 characters
     */
    public static boolean patched(String name) {
        return Implementations.INSTANCE.patched(name);
    }

    @SuppressWarnings("NullAway") // Void has no other value
    private static Callable<Void> returningNothing(Runnable work) {
        return () -> {
            work.run();
            return null;
        };
    }
}
