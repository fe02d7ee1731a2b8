package io.holdfast.agent.table;

import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.setting.Waiver;
import io.holdfast.agent.sql.RecentVerdicts;
import io.holdfast.agent.sql.Tokens;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Refuses writes to a database that can lose an acknowledged commit. Thread-safe. */
public final class DurableCommits {

    private static final String SYNCHRONOUS_COMMIT = "synchronous_commit";
    private static final RecentVerdicts<Boolean> VERIFIED = new RecentVerdicts<>();

    private DurableCommits() {
    }

    public static void require(Connection connection, boolean isPostgres) throws SQLException {
        // A role's new setting reaches only the sessions that begin later.
        DatabaseMetaData database = connection.getMetaData();
        String session = isPostgres ? Integer.toString(System.identityHashCode(database.getConnection())) : "";
        VERIFIED.get(Arrays.asList(database.getURL(), session), () -> {
            require(Catalog.of(connection, isPostgres));
            return true;
        });
    }

    /** @param text that of the statement, because tokens omit strings */
    public static void requireUnchanged(Tokens sql, String text) throws SQLException {
        boolean weakens = sql.is(0, "set")
                ? sql.mentions(SYNCHRONOUS_COMMIT) && !sql.is(sql.size() - 1, "on", "default", "remote_apply")
                : sql.contains("set_config", "(") && text.toLowerCase(Locale.ROOT).contains(SYNCHRONOUS_COMMIT);
        if (weakens && !Waiver.NON_DURABLE_COMMITS.isSet()) {
            throw new SQLException(Veto
                    .refuse("without synchronous_commit, a crash can lose an acknowledged branch. Leave it on, or set "
                            + Waiver.NON_DURABLE_COMMITS.property()));
        }
    }

    /** Reads the current settings of its session. */
    public static void require(Catalog catalog) throws SQLException {
        if (Waiver.NON_DURABLE_COMMITS.isSet()) {
            return;
        }
        List<String> corrections = CommitSettings.corrections(catalog);
        if (!corrections.isEmpty()) {
            throw new Refusal(
                    String.join("; ", corrections) + ". To accept that, set " + Waiver.NON_DURABLE_COMMITS.property()
                            + "=true");
        }
        if (!Waiver.SEMI_SYNCHRONOUS_REPLICATION.isSet()) {
            Optional<String> objection = CommitSettings.objectionToReplication(catalog);
            if (objection.isPresent()) {
                throw new Refusal(objection.get());
            }
        }
    }
}
