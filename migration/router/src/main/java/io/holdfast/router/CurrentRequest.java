package io.holdfast.router;

import org.jspecify.annotations.Nullable;

/**
 * Binds a {@link Request} to the current thread for {@link Router#place(Object)}. Servlet applications use {@code RouterFilter}
 * instead.
 *
 * <pre>{@code
 * Request previous = CurrentRequest.set(Request.id(messageId));
 * try {
 *     handler.handle(message);
 * } finally {
 *     CurrentRequest.set(previous);
 * }
 * }</pre>
 */
public final class CurrentRequest {

    private static final ThreadLocal<@Nullable Request> CURRENT = new ThreadLocal<>();

    private CurrentRequest() {
    }

    static Request get() {
        Request request = CURRENT.get();
        if (request == null) {
            throw new IllegalStateException("no request is bound to this thread: register RouterFilter, or call "
                    + "place(order, Request.id(...))");
        }
        return request;
    }

    /** Binds a request, or removes the binding if it is null. Returns the previous binding. */
    public static @Nullable Request set(@Nullable Request request) {
        Request before = CURRENT.get();
        if (request == null) {
            CURRENT.remove();
        } else {
            CURRENT.set(request);
        }
        return before;
    }
}
