package io.holdfast.fence.internal.local;

import io.holdfast.fence.internal.state.Call;
import java.util.Set;

/** Some calls of a batch are duplicates, or have no Try. Its transaction has rolled back before the method. */
public final class UnexpectedRowsException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    private final transient Set<Call> expected;

    UnexpectedRowsException(Set<Call> expected) {
        super("only " + expected.size() + " calls of a batch are first deliveries");
        this.expected = expected;
    }

    /** The calls whose method has to run, which can form another batch. */
    public Set<Call> expected() {
        return expected;
    }
}
