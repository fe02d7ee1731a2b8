package io.holdfast.tests.generated;

import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One generated use of the libraries.
 *
 * @param caller the service that begins the transaction
 * @param tenant on whose behalf; only {@link Service#TENANTS} has tenants
 * @param local  the database transaction around a root TCC; null if there is none
 */
record Program(long seed, Service caller, @Nullable String tenant, Transaction root, @Nullable LocalTransaction local) {

    Program with(Transaction other) {
        return new Program(seed, caller, tenant, other, other.id() == root.id() ? local : null);
    }

    Program within(@Nullable LocalTransaction other) {
        return new Program(seed, caller, tenant, root, other);
    }

    /** All calls and steps, including those of nested transactions. */
    Stream<Call> calls() {
        return root.allCalls();
    }

    /** Whether it restarts a service or the coordinator, which may cancel any transaction that is undecided. */
    boolean restarts() {
        return calls().flatMap(call -> call.scripts().values().stream()).map(Script::fault)
                .anyMatch(Script.Fault::isRestart);
    }

    /** The step or call that responds "ongoing" for as long as it is called; null if there is none. */
    @Nullable
    Call waiting() {
        if (root.ending() != Transaction.Ending.CANCELS_WHILE_WAITING) {
            return null;
        }
        Call last = root.calls().getLast();
        return last.steps().isEmpty() ? last : last.steps().getLast();
    }
}
