package io.holdfast.spring.internal.transaction;

import io.holdfast.client.TransactionContext;
import io.holdfast.client.internal.caller.Refusals;
import io.holdfast.spring.internal.settings.CheckSwitches;
import org.jspecify.annotations.Nullable;

/** Whether an operation may begin a writing transaction beside that of its fence. */
public enum SecondTransaction {
    ALLOWED(null),
    REFUSED_IN_OPERATION("set holdfast.branches.NAME.fence explicitly"),
    REFUSED_IN_STEP("set " + CheckSwitches.SETTING + "=" + SecondTransaction.CHECK);

    /** A workflow always names its fence, so it accepts them by switching off this check. */
    public static final String CHECK = "P03";

    private final @Nullable String optOut;

    SecondTransaction(@Nullable String optOut) {
        this.optOut = optOut;
    }

    /** @throws IllegalStateException unless it may */
    void requireAllowed() {
        if (optOut != null) {
            throw Refusals.lasting(new IllegalStateException("branch " + TransactionContext.current().branch()
                    + " begins a second read-write transaction, whose writes would remain if the operation fails."
                    + " Use propagation REQUIRED, or " + optOut + " if these writes may remain"));
        }
    }
}
