package io.holdfast.client.internal.payload;

import java.lang.reflect.Method;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** Fails a Try or action that modifies its arguments. Later operations get copies, and would use the old value. */
public enum ArgumentChanges {
    ALLOWED,
    /** A method may sort a collection, for example to lock rows in a consistent order. */
    ONLY_ORDER,
    REFUSED;

    /**
     * Runs an operation and returns its result.
     *
     * @param arguments with the content of {@code payload}
     * @throws IllegalStateException if the operation has modified them; the message names the field
     */
    public @Nullable Object verify(Method method, byte[] payload, @Nullable Object[] arguments,
            Callable<@Nullable Object> operation) throws Exception {
        Object result = operation.call();
        if (this == ALLOWED) {
            return result;
        }

        @Nullable
        Object[] originals = Arguments.read(method, payload);
        for (int i = 0; i < arguments.length; i++) {
            PayloadComparison.Difference change = this == ONLY_ORDER
                    ? PayloadComparison.apartFromOrder(arguments[i], originals[i])
                    : PayloadComparison.between(arguments[i], originals[i]);
            if (change != null) {
                throw new IllegalStateException("[holdfast P14] " + method.getName() + " modified "
                        + method.getParameters()[i].getName() + change.path() + ". Payloads are copied, so"
                        + " Confirm, Cancel, Compensate and a remote caller would not see the change. Set the value in"
                        + " the caller, return it from the Try, or modify a copy. Declare a field that is only a cache transient, without a setter");
            }
            requireSameTypes(method.getParameters()[i].getName(), arguments[i], originals[i]);
        }
        if (this == REFUSED && result != null && method.getReturnType() != void.class) {
            requireSameTypes("result", result, Payloads.snapshot(result, method.getGenericReturnType()).value());
        }
        return result;
    }

    /** A local Try gets the caller's object, and would calculate differently than its Confirm. */
    private void requireSameTypes(String name, @Nullable Object value, @Nullable Object copy) {
        PayloadComparison.Difference change = this == REFUSED ? PayloadComparison.keepingTypes(value, copy) : null;
        if (change != null) {
            throw new IllegalArgumentException("[holdfast P14] " + name + change.path() + " " + change.problem()
                    + ". Declare the exact type of a collection and keep its order, or use java.time if it is a date");
        }
    }

}
