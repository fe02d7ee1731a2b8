package io.holdfast.fence;

import java.util.IdentityHashMap;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The results of the statements on a {@link GuardedConnection}. The counters of a database include writes that it has refused or rolled back
 * to a savepoint, and these results show when that may have happened. Belongs to one thread.
 */
final class UpdateCounts implements AutoCloseable {

    private static final ThreadLocal<@Nullable UpdateCounts> CURRENT = new ThreadLocal<>();

    private final Map<Object, Boolean> atSavepoints = new IdentityHashMap<>();
    private boolean hasWritten;
    private boolean hasVoidWrite;

    private UpdateCounts() {
    }

    static UpdateCounts begin() {
        UpdateCounts counts = new UpdateCounts();
        CURRENT.set(counts);
        return counts;
    }

    static @Nullable UpdateCounts current() {
        return CURRENT.get();
    }

    /** @param result what a method of a statement that reports update counts has returned */
    void counted(@Nullable Object result) {
        if (result instanceof Number count) {
            counted(count.longValue());
        } else if (result instanceof int[] batch) {
            IntStream.of(batch).forEach(this::counted);
        } else if (result instanceof long[] batch) {
            LongStream.of(batch).forEach(this::counted);
        }
    }

    private void counted(long rows) {
        hasWritten |= rows > 0;
        hasVoidWrite |= rows == 0;
    }

    void failed() {
        hasVoidWrite = true;
    }

    void savepoint(Object savepoint) {
        atSavepoints.put(savepoint, hasWritten);
    }

    void rolledBackTo(Object savepoint) {
        hasWritten = atSavepoints.getOrDefault(savepoint, false);
        hasVoidWrite = true;
    }

    /** Whether the only writes that the database has counted may be ones without an effect. */
    boolean mayHaveWrittenNothing() {
        return hasVoidWrite && !hasWritten;
    }

    @Override
    public void close() {
        CURRENT.remove();
    }
}
