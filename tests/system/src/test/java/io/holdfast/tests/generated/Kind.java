package io.holdfast.tests.generated;

import io.holdfast.api.Operation;
import java.util.List;
import java.util.stream.Stream;

/** The mode of a branch, and its fence. */
enum Kind {

    TCC_LOCAL("local"),
    TCC_DTM("dtm"),
    TCC_INTENT("intent"),
    XA("xa"),
    SAGA_LOCAL("local"),
    SAGA_DTM("dtm"),
    SAGA_INTENT("intent"),
    WORKFLOW("steps"),
    /** No branch, but a part of a workflow. Its undo counts as Compensate. */
    STEP("steps");

    static final List<Kind> OF_TCC = List.of(TCC_LOCAL, TCC_DTM, TCC_INTENT, XA);
    static final List<Kind> OF_SAGA = List.of(SAGA_LOCAL, SAGA_DTM, SAGA_INTENT, WORKFLOW);
    static final List<Kind> BRANCHES = Stream.concat(OF_TCC.stream(), OF_SAGA.stream()).toList();

    private final String fence;

    Kind(String fence) {
        this.fence = fence;
    }

    /** As in {@code holdfast.branches.NAME.fence}. */
    String fence() {
        return fence;
    }

    /** Whether its methods run in a database transaction. The others have to be idempotent. */
    boolean isTransactional() {
        return this != TCC_INTENT && this != SAGA_INTENT;
    }

    Operation forward() {
        return OF_TCC.contains(this) ? Operation.TRY : Operation.ACTION;
    }

    List<Operation> operations() {
        return forward() == Operation.TRY
                ? List.of(Operation.TRY, Operation.CONFIRM, Operation.CANCEL)
                : List.of(Operation.ACTION, Operation.COMPENSATE);
    }

    /** Whether an operation runs business code that moves money. */
    boolean hasMethod(Operation operation) {
        return this != WORKFLOW && (this != XA || operation == Operation.TRY);
    }
}
