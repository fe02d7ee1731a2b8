package io.holdfast.spring.internal.jdbc;

import io.holdfast.api.OngoingException;
import io.holdfast.client.internal.participant.ParticipantAdvice.Gate;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Collects observations while an operation runs on a thread, and checks them before its writes count: when it returns or waits. Thread-safe.
 *
 * @param <T> the observations of one run
 */
public final class OperationWatch<T> {

    private interface Code<X extends Exception> {
        @Nullable
        Object call() throws X;
    }

    private final ThreadLocal<@Nullable T> current = new ThreadLocal<>();
    private final Supplier<T> initial;
    private final Consumer<T> check;
    private final Consumer<T> cleanUp;

    public OperationWatch(Supplier<T> initial, Consumer<T> check) {
        this(initial, check, observed -> {
        });
    }

    /** @param cleanUp runs after the check, and also if the operation has failed */
    public OperationWatch(Supplier<T> initial, Consumer<T> check, Consumer<T> cleanUp) {
        this.initial = initial;
        this.check = check;
        this.cleanUp = cleanUp;
    }

    /** Null outside a watched operation. */
    public @Nullable T current() {
        return current.get();
    }

    public Gate within(Gate fence) {
        return within(fence, initial);
    }

    /** With what is known before the operation runs. */
    @SuppressWarnings("NullAway")
    public // it does not infer the type of the inner lambdas
    Gate within(Gate fence, Supplier<T> known) {
        return remainder -> fence.pass(() -> {
            T observed = known.get();
            try {
                return checked(() -> collecting(observed, remainder::call), () -> check.accept(observed));
            } finally {
                cleanUp.accept(observed);
            }
        });
    }

    /** Watches code that is no operation. */
    public void run(Runnable code) {
        T observed = initial.get();
        try {
            collecting(observed, () -> {
                code.run();
                return null;
            });
            check.accept(observed);
        } finally {
            cleanUp.accept(observed);
        }
    }

    private <X extends Exception> @Nullable Object collecting(T observed, Code<X> operation) throws X {
        T outer = current.get();
        current.set(observed);
        try {
            return operation.call();
        } finally {
            current.set(outer);
        }
    }

    /** Runs the check unless the operation fails. */
    private static @Nullable Object checked(Callable<@Nullable Object> operation, Runnable check) throws Exception {
        Object result;
        try {
            result = operation.call();
        } catch (OngoingException keepsItsWrites) {
            check.run();
            throw keepsItsWrites;
        }
        check.run();
        return result;
    }
}
