package io.holdfast.fence;

import java.time.Duration;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a fence over a database.
 *
 * @param table        the name of the table; as {@link JdbcFence#on(Dialect, String)} allows it
 * @param barrierTable the name of dtm's table, for {@link Fence#dtm(DataSource, FenceSettings)} alone
 * @param create       whether a missing table is created
 * @param keep         how long finished branches are kept, at least an hour. A Try that comes later than that after its Cancel runs
 * @param transactions who opens the transactions of the methods; null for {@link Transactions#of}
 */
public record FenceSettings(String table, String barrierTable, Create create, Duration keep,
        @Nullable Transactions transactions) {

    /** The most branches that one {@link Fence#clean} deletes. */
    public static final int CLEAN_ROWS = 1_000;

    private static final Duration LEAST_KEEP = Duration.ofHours(1);
    private static final FenceSettings DEFAULTS = new FenceSettings(JdbcFence.DEFAULT_TABLE, "dtm_barrier.barrier",
            Create.EMBEDDED, Duration.ofDays(30), null);

    /** When a missing table is created. */
    public enum Create {
        /** Only on H2. */
        EMBEDDED,
        /** On every database. The user of the connections has to be allowed to do so. */
        ALWAYS,
        /** On none: {@link MissingFenceTableException} has the statements. */
        NEVER
    }

    /** @throws IllegalArgumentException if a name or the time is not allowed */
    public FenceSettings {
        JdbcFence.checkTable(table);
        JdbcFence.checkTable(barrierTable);
        if (keep.compareTo(LEAST_KEEP) < 0) {
            throw new IllegalArgumentException("keep=" + keep + "; allowed: " + LEAST_KEEP + " and more");
        }
    }

    /** Table {@code holdfast_fence}, created on H2 alone, rows kept for 30 days, transactions on the given data source. */
    public static FenceSettings defaults() {
        return DEFAULTS;
    }

    /** These settings with another table. */
    public FenceSettings withTable(String name) {
        return new FenceSettings(name, barrierTable, create, keep, transactions);
    }

    /** These settings with another name of dtm's table. */
    public FenceSettings withBarrierTable(String name) {
        return new FenceSettings(table, name, create, keep, transactions);
    }

    /** These settings with another rule for a missing table. */
    public FenceSettings withCreate(Create when) {
        return new FenceSettings(table, barrierTable, when, keep, transactions);
    }

    /** These settings with another time to keep finished branches. */
    public FenceSettings withKeep(Duration time) {
        return new FenceSettings(table, barrierTable, create, time, transactions);
    }

    /** These settings with the transactions of a framework. */
    public FenceSettings withTransactions(Transactions framework) {
        return new FenceSettings(table, barrierTable, create, keep, framework);
    }

    Transactions transactionsOn(DataSource db) {
        return transactions == null ? Transactions.of(db) : transactions;
    }
}
