package io.holdfast.client.internal.propagation;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The tasks for which the enclosing method is known to wait. {@link Strays} then needs no luck: neither the timing of that wait nor calls
 * outside a transaction can hide such a task. Thread-safe.
 */
public final class AwaitedLambdas {

    private static final Map<MethodName, Evidence> KNOWN = new ConcurrentHashMap<>();

    /** What a framework has found in the class file of a task. */
    public enum Evidence {
        NONE,
        /** No executor in reach of its method is known to propagate transactions. */
        AWAITED,
        /** It runs on the common pool, even if its method also uses a propagating executor. */
        AWAITED_ON_COMMON_POOL
    }

    private AwaitedLambdas() {
    }

    /** @param code the method that implements the lambda */
    public static void add(MethodName code, Evidence evidence) {
        KNOWN.put(code, evidence);
    }

    static Evidence of(MethodName code) {
        return KNOWN.getOrDefault(code, Evidence.NONE);
    }
}
