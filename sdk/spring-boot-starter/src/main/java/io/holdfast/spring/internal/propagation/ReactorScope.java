package io.holdfast.spring.internal.propagation;

/** Locates the transaction in a Reactor context. */
public final class ReactorScope {

    public static final String KEY = "holdfast.transaction";

    private ReactorScope() {
    }
}
