package io.holdfast.client;

import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;

/**
 * Finds out which method of which branch a method reference such as {@code stock::reserve} names: it is called, and the stand-in notes the
 * call instead of carrying it out.
 */
final class Capture {

    /**
     * A call that was noted.
     *
     * @param payload the argument as it was at the call
     * @param tenant  that the application had made current; null for none
     */
    record Call(Contract contract, Method method, Payloads.Snapshot payload, @Nullable String tenant) {

        /** A copy of the argument; null for nothing. */
        @Nullable
        Object input() {
            return payload.value();
        }
    }

    private static final ThreadLocal<@Nullable Capture> CURRENT = new ThreadLocal<>();

    private @Nullable Call call;
    private int calls;

    private Capture() {
    }

    /** @throws IllegalArgumentException if {@code reference} does not call exactly one branch */
    static Call of(Runnable reference, @Nullable String tenant) {
        Capture capture = new Capture();
        CURRENT.set(capture);
        try {
            reference.run();
        } finally {
            CURRENT.remove();
        }
        Call call = capture.call;
        if (call == null || capture.calls != 1) {
            throw new IllegalArgumentException(
                    "this names no branch. Write the method of one, for example stock::reserve");
        }
        return new Call(call.contract(), call.method(), call.payload(), tenant);
    }

    static boolean isRunning() {
        return CURRENT.get() != null;
    }

    /**
     * Notes a call if one is being looked for on this thread; returns whether it did.
     *
     * @throws IllegalArgumentException if the argument does not survive serialization
     */
    static boolean note(Contract contract, Method method, @Nullable Object input) {
        Capture capture = CURRENT.get();
        if (capture == null) {
            return false;
        }
        capture.call = new Call(contract, method,
                Payloads.snapshot(input, input == null ? Void.class : method.getGenericParameterTypes()[0]), null);
        capture.calls++;
        return true;
    }
}
