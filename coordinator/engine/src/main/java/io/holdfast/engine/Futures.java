package io.holdfast.engine;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Connects the futures of different agents. */
final class Futures {

    private Futures() {
    }

    /** Completes {@code to} with the converted result of {@code from}, or with the same exception. */
    static <F extends @Nullable Object, T extends @Nullable Object> void relay(CompletableFuture<F> from,
            CompletableFuture<T> to, Function<F, T> convert) {
        var unused = from.whenComplete((result, error) -> {
            if (error != null) {
                to.completeExceptionally(error);
            } else {
                to.complete(convert.apply(result));
            }
        });
    }
}
