package io.holdfast.spring.internal.check;

import io.holdfast.spring.internal.settings.CheckSwitches;
import io.holdfast.spring.internal.settings.WrongSetupException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the tables in a database of MariaDB or MySQL that a fence cannot protect. */
public enum TableCheck {
    /** No rollback reverts them. */
    WITHOUT_TRANSACTIONS("P15", "engine in ('MyISAM', 'MRG_MyISAM', 'Aria', 'MEMORY', 'ARCHIVE', 'CSV')",
            "The tables %s use a non-transactional storage engine, so the writes of a failed operation would not be"
                    + " rolled back.",
            "Convert them with \"alter table ... engine = InnoDB\". If no branch writes to them, or such writes may"
                    + " remain, set:"),
    /** An online rebuild does not wait for a prepared transaction that has left its session, and omits its rows. */
    PARTITIONED_UNDER_XA("P19", "create_options like '%partitioned%' and version() like '%MariaDB%'",
            "The tables %s are partitioned. MariaDB loses the writes of prepared XA branches when it alters or optimizes such a table online.",
            "Give the branch a Confirm and a Cancel instead of xa = true. If no XA branch writes these tables, or every"
                    + " change to them runs with LOCK=SHARED:");

    private static final Logger LOG = LoggerFactory.getLogger(TableCheck.class);

    private final String code;
    private final String condition;
    private final String problem;
    private final String action;

    TableCheck(String code, String condition, String problem, String action) {
        this.code = code;
        this.condition = condition;
        this.problem = problem;
        this.action = action;
    }

    public String code() {
        return code;
    }

    /** @throws WrongSetupException if the default database has such tables */
    void verify(Connection connection) {
        verify(connection, "table_schema = database()");
    }

    /**
     * @param table as {@code SqlText#target} returns it
     * @throws WrongSetupException if it is such a table
     */
    void verifyTable(Connection connection, String table) {
        String[] parts = table.split("\\.", 0);
        // The names consist of word characters.
        verify(connection, "table_schema = " + (parts.length > 1 ? "'" + parts[0] + "'" : "database()")
                + " and table_name = '" + parts[parts.length - 1] + "'");
    }

    private void verify(Connection connection, String selection) {
        List<String> tables = new ArrayList<>();
        try (Statement query = connection.createStatement();
                ResultSet rows = query.executeQuery("select table_name from information_schema.tables where "
                        + selection + " and table_type in ('BASE TABLE', 'SYSTEM VERSIONED') and " + condition
                        + " order by table_name limit 10")) {
            while (rows.next()) {
                tables.add(rows.getString(1));
            }
        } catch (SQLException | RuntimeException e) {
            // A proxy may have no information_schema.
            LOG.debug("The tables cannot be checked for {}", code, e);
        }
        if (!tables.isEmpty()) {
            throw new WrongSetupException("[holdfast " + code + "] " + problem.formatted(tables),
                    action + "\n\n" + CheckSwitches.SETTING + "=" + code);
        }
    }
}
