package io.holdfast.spring.internal.check;

import io.holdfast.spring.internal.jdbc.CallObserver;
import io.holdfast.spring.internal.jdbc.SqlText;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;
import org.springframework.jdbc.datasource.DataSourceUtils;

/** {@link TableCheck#PARTITIONED_UNDER_XA} for the tables that XA Trys write, which may be in another schema, or partitioned after start-up. Thread-safe. */
public final class PartitionedWrites {

    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final int MAX_TABLES = 10_000;

    private final DataSource database;
    private final Map<String, Long> passedNanos = new ConcurrentHashMap<>();

    public PartitionedWrites(DataSource database) {
        this.database = database;
    }

    /** For the transaction of one Try. */
    public CallObserver observer() {
        Set<String> written = new HashSet<>();
        return new CallObserver() {
            @Override
            public void beforeStatement(String sql) {
                if (SqlText.mayChangeData(sql)) {
                    SqlText.target(sql).ifPresent(written::add);
                }
            }

            @Override
            public void requireNoFinding() {
                written.forEach(PartitionedWrites.this::verify);
            }
        };
    }

    private void verify(String table) {
        Long passed = passedNanos.get(table);
        if (passed != null && System.nanoTime() - passed < INTERVAL.toNanos()) {
            return;
        }
        Connection transaction = DataSourceUtils.getConnection(database);
        try {
            if (LogFlushCheck.appliesTo(transaction)) {
                TableCheck.PARTITIONED_UNDER_XA.verifyTable(transaction, table);
            }
        } catch (SQLException lostConnection) {
            // The Try fails at its prepare.
            return;
        } finally {
            DataSourceUtils.releaseConnection(transaction, database);
        }
        if (passedNanos.size() >= MAX_TABLES) {
            passedNanos.clear();
        }
        passedNanos.put(table, System.nanoTime());
    }
}
