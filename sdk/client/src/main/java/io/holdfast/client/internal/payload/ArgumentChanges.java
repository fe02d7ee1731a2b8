package io.holdfast.client.internal.payload;

import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** Fails a Try or action that modifies its arguments. They are copies, so code that relies on the change would use the old value. */
public final class ArgumentChanges {

    private ArgumentChanges() {
    }

    /**
     * Runs an operation and returns its result.
     *
     * @param arguments read from {@code payload}
     * @throws IllegalStateException if the operation has modified them; the message names the field
     */
    public static @Nullable Object refuse(Method method, byte[] payload, @Nullable Object[] arguments,
            Callable<@Nullable Object> operation) throws Exception {
        byte[] before = jsonOf(arguments);
        Object result = operation.call();
        // Both comparisons must differ: a field may be a cache, and a getter may depend on the time.
        if (before == null || !Arrays.equals(before, jsonOf(arguments))) {
            @Nullable
            Object[] originals = Arguments.read(method, payload);
            for (int i = 0; i < arguments.length; i++) {
                PayloadComparison.Difference change = PayloadComparison.between(arguments[i], originals[i]);
                if (change != null) {
                    throw new IllegalStateException("[holdfast P14] " + method.getName() + " modified "
                            + method.getParameters()[i].getName() + change.path() + ". Its arguments are copies, so"
                            + " the caller, Confirm, Cancel and Compensate would not see the change. Set the value in"
                            + " the caller, return it from the Try, or modify a copy");
                }
            }
        }
        return result;
    }

    /** Null if they cannot be written: a participant only has to read its payloads. */
    private static byte @Nullable [] jsonOf(@Nullable Object[] arguments) {
        try {
            return Payloads.write(arguments);
        } catch (IllegalArgumentException cannotBeWritten) {
            return null;
        }
    }
}
