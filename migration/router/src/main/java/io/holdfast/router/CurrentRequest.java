package io.holdfast.router;

import org.jspecify.annotations.Nullable;

/** The request that this thread serves. Set by the filter. */
public final class CurrentRequest {

    private static final ThreadLocal<@Nullable Request> CURRENT = new ThreadLocal<>();

    private CurrentRequest() {
    }

    static Request get() {
        Request request = CURRENT.get();
        if (request == null) {
            throw new IllegalStateException("this thread serves no HTTP request that RouterFilter has seen:"
                    + " add the filter, or use place(order, Request.id(...))");
        }
        return request;
    }

    /**
     * Sets it.
     *
     * @param request null for none
     * @return what was set before
     */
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
