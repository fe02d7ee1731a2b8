package io.holdfast.agent.table;

import io.holdfast.agent.setting.Waiver;
import io.holdfast.agent.sql.RecentVerdicts;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;

/** Refuses writes to a database that can lose an acknowledged commit. Thread-safe. */
public final class DurableCommits {

    private static final RecentVerdicts<Boolean> VERIFIED = new RecentVerdicts<>();

    private DurableCommits() {
    }

    public static void require(Connection connection, boolean isPostgres) throws SQLException {
        VERIFIED.get(Collections.singletonList(connection.getMetaData().getURL()), () -> {
            require(Catalog.of(connection, isPostgres));
            return true;
        });
    }

    static void require(Catalog catalog) throws SQLException {
        if (Waiver.NON_DURABLE_COMMITS.isSet()) {
            return;
        }
        List<String> corrections = CommitSettings.corrections(catalog);
        if (!corrections.isEmpty()) {
            throw new Refusal(
                    String.join("; ", corrections) + ". To accept that, set " + Waiver.NON_DURABLE_COMMITS.property()
                            + "=true");
        }
    }

}
