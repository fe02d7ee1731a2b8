package io.holdfast.fence;

import io.holdfast.fence.internal.TransactionSources;
import java.time.Duration;

/**
 * Tells {@link Fence#clean} which global transactions are still open. The age of a row does not: a Saga may wait for months, and may then
 * compensate its first action. Each {@code Holdfast} client registers its coordinator while it is connected, so all fences of the process
 * can query it. A process without a client registers a source of its own. Thread-safe.
 */
public final class OpenTransactions {

    /** Usually a coordinator. Thread-safe. */
    @FunctionalInterface
    public interface Source {

        /**
         * Whether a transaction may still call its branches; false for an unknown one.
         *
         * @throws Exception if there is no answer; the clean-up then fails
         */
        boolean isOpen(String gid) throws Exception;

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
        return TransactionSources.register(source);
    }
}
