package io.holdfast.engine;

import io.holdfast.core.Core;
import io.holdfast.core.Transaction;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The creation ordinals of the unfinished transactions, which lets a query skip the many finished ones in the core. Queries update it, so
 * commands pay nothing. Owned by the core agent.
 */
final class UnfinishedIndex {

    private static final int MIN_CAPACITY = 1_024;

    /** Ascending. Some may have finished since they were added. */
    private long[] ordinals = new long[MIN_CAPACITY];
    private int size;
    private long nextOrdinal;

    /** Like {@link Core#forEach} or {@link Core#forEachBackwards}, for unfinished transactions only. */
    void visit(Core core, long start, boolean backwards, Core.Visitor visitor) {
        update(core);
        int match = Arrays.binarySearch(ordinals, 0, size, start);
        int first = match < 0 ? -match - 1 : match;
        for (int i = backwards ? first - 1 : first; i >= 0 && i < size; i += backwards ? -1 : 1) {
            Transaction transaction = unfinishedAt(core, ordinals[i]);
            if (transaction != null && !visitor.visit(ordinals[i], transaction)) {
                return;
            }
        }
    }

    private void update(Core core) {
        if (size > 2L * core.unfinished()) {
            ordinals = Arrays.stream(ordinals, 0, size).filter(ordinal -> unfinishedAt(core, ordinal) != null)
                    .toArray();
            size = ordinals.length;
        }
        core.forEach(nextOrdinal, (ordinal, transaction) -> {
            if (!transaction.state().isFinished()) {
                if (size == ordinals.length) {
                    ordinals = Arrays.copyOf(ordinals, Math.max(MIN_CAPACITY, 2 * size));
                }
                ordinals[size++] = ordinal;
            }
            return true;
        });
        nextOrdinal = core.createdOrdinals();
    }

    private static @Nullable Transaction unfinishedAt(Core core, long wanted) {
        @Nullable
        Transaction[] found = new @Nullable Transaction[1];
        core.forEach(wanted, (ordinal, transaction) -> {
            found[0] = ordinal == wanted && !transaction.state().isFinished() ? transaction : null;
            return false;
        });
        return found[0];
    }
}
