package io.holdfast.fence;

import io.holdfast.fence.internal.state.TransactionSources;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/**
 * Tells {@link Fence#clean} which global transactions are still open. Row age is not sufficient, because a Saga may compensate an action
 * months later. Each {@code Holdfast} client registers its coordinator for all fences of the process. A process without a client must
 * register its own source. Thread-safe.
 *
 * <pre>{@code
 * int clean(Fence fence, OpenTransactions.Source coordinator) throws Exception {
 *     try (OpenTransactions.Registration registration = OpenTransactions.register(coordinator)) {
 *         return fence.clean();
 *     }
 * }
 * }</pre>
 */
public final class OpenTransactions {

    /** Looks up transactions, usually in a coordinator. Implementations must be thread-safe. */
    @FunctionalInterface
    public interface Source {

        /**
         * Returns whether a transaction may still call its branches. Returns false for an unknown transaction.
         *
         * @throws Exception if the lookup fails, which aborts the cleanup
         */
        boolean isOpen(String gid) throws Exception;

        /** Returns those of many transactions that are {@linkplain #isOpen open}. Override it to look them up in bulk. */
        default Set<String> openAmong(Set<String> gids) throws Exception {
            Set<String> open = new HashSet<>();
            for (String gid : gids) {
                if (isOpen(gid)) {
                    open.add(gid);
                }
            }
            return open;
        }

        /** Whether a transaction is known to have begun at least that long ago. */
        default boolean isOlderThan(String gid, Duration age) throws Exception {
            return false;
        }

        /** Whether a transaction is known to have begun less than that long ago. */
        default boolean isYoungerThan(String gid, Duration age) throws Exception {
            return false;
        }
    }

    /** Removes a source when it is closed. */
    public interface Registration extends AutoCloseable {
        @Override
        void close();
    }

    private OpenTransactions() {
    }

    /** Adds a source. Rows are deleted only if no source reports their transaction as open. */
    public static Registration register(Source source) {
        return TransactionSources.register(
                new TransactionSources.Source(source::openAmong, source::isOlderThan, source::isYoungerThan))::run;
    }
}
