package io.holdfast.client.internal.link;

import io.holdfast.api.Operation;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A branch that this process does. Thread-safe. */
public interface Participant {

    /** The name of the branch. */
    String branch();

    /** Tells the database of this participant from those of other instances; empty if that is not known. */
    default String fence() {
        return "";
    }

    /** Identifies its code in every instance; empty if any service with its fence may take its calls. */
    default String implementation() {
        return "";
    }

    /** What it can do. */
    default Set<Operation> operations() {
        return EnumSet.allOf(Operation.class);
    }

    /** The limit of one call. */
    default Duration timeout() {
        return Link.DEFAULT_CALL_TIMEOUT;
    }

    /** Null if each call of this operation has its own transaction. */
    default @Nullable Batches batches(Operation operation) {
        return null;
    }

    /** Carries out one call. Blocks. */
    Answer call(BranchRequest request);
}
