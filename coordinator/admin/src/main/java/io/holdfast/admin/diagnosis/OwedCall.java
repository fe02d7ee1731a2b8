package io.holdfast.admin.diagnosis;

import io.holdfast.api.Operation;
import io.holdfast.core.Branch;
import io.holdfast.core.Branch.Progress;
import io.holdfast.core.Callback;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator.PendingCall;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The call that the state of a transaction requires. */
public final class OwedCall {

    private OwedCall() {
    }

    /** The URLs of all pending calls. */
    public static Stream<String> urls(Transaction transaction) {
        return transaction.isPrepared()
                ? callback(transaction).stream()
                : transaction.branches().stream().flatMap(branch -> of(transaction, branch).stream());
    }

    /** Whether the last error of a branch or pending call contains the text. */
    public static boolean hasError(Transaction transaction, List<PendingCall> calls, String text) {
        return transaction.branches().stream().anyMatch(branch -> branch.lastError().contains(text))
                || calls.stream().anyMatch(call -> call.lastError().contains(text));
    }

    /** The URL at which the owner of a prepared transaction is called back; empty if there is none. */
    static Optional<String> callback(Transaction transaction) {
        return Optional.ofNullable(transaction.callback()).map(Callback::url)
                .filter(url -> transaction.isPrepared() && !url.isEmpty());
    }

    /** The URL at which a branch has to be called now; empty if it has not. */
    static Optional<String> of(Transaction transaction, Branch branch) {
        Operation operation = transaction.state().operation();
        return operation != null && branch.progress(operation) == Progress.OWED && !transaction.isSuspended()
                ? Optional.of(branch.url(operation))
                : Optional.empty();
    }
}
