package io.holdfast.client.internal.spi;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Implements the static methods of the API. The type parameters stand for types of the API, so that it alone depends on this package.
 *
 * @param <H> a client
 * @param <C> the context of a transaction
 */
public interface Implementation<H, C> {

    H connect(Map<String, String> settings);

    /** Null if this thread runs no body or branch. */
    @Nullable
    C currentContext();

    /** Sends a request with the headers that make it join a transaction. */
    interface Exchange<R> {
        R send(Map<String, String> headers) throws Exception;
    }

    <R> R send(C context, Exchange<R> request, ToIntFunction<? super R> status) throws Exception;

    void independently(Runnable code);

    <T extends @Nullable Object> Callable<T> propagating(Callable<T> task);

    Runnable propagating(Runnable task);

    /** Runs or replays a step of the workflow of this thread. */
    <T extends @Nullable Object> T step(String name, Class<T> type, Callable<T> work,
            @Nullable Consumer<? super T> undo);

    /** The value of the signal; null after the timeout. */
    <T> @Nullable T await(String name, Class<T> type, Duration timeout);

    boolean await(String name, Duration timeout);

    void sleep(Duration duration);

    boolean patched(String name);
}
