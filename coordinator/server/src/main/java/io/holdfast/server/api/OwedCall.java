package io.holdfast.server.api;

import io.holdfast.api.Operation;
import io.holdfast.core.Branch;
import io.holdfast.core.Branch.Progress;
import io.holdfast.core.Callback;
import io.holdfast.core.Transaction;
import java.util.Optional;

/** The call that the state of a transaction requires. */
final class OwedCall {

    private OwedCall() {
    }

    /** The URL at which the owner of a prepared transaction is called back; empty if there is none. */
    static Optional<String> callback(Transaction transaction) {
        return Optional.ofNullable(transaction.callback()).map(Callback::url)
                .filter(url -> transaction.isPrepared() && !url.isEmpty());
    }

    /** The URL at which a branch has to be called now; empty if it has not. */
    static Optional<String> of(Transaction transaction, Branch branch) {
        Operation operation = transaction.state().operation();
        return operation != null && branch.progress(operation) == Progress.OWED
                ? Optional.of(branch.url(operation))
                : Optional.empty();
    }
}
