package io.holdfast.migration;

import io.holdfast.router.internal.journal.Database;
import io.holdfast.router.internal.journal.Statements;
import io.holdfast.router.journal.JournalException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What the database of the journal lacks. */
public record Tables(Database database) {

    private static final Pattern TABLE = Pattern.compile("(?:create table|\\bon) (holdfast_[a-z]+)");
    /** PostgreSQL and MariaDB say so that there is no such table. */
    private static final Set<String> UNKNOWN = Set.of("42P01", "42S02");

    /**
     * The statements that create what is missing; none if nothing is.
     *
     * @throws JournalException if a table is there and cannot be read
     */
    public List<String> missing() {
        List<String> missing = new ArrayList<>();
        for (String sql : database.createTableSql()) {
            Matcher table = TABLE.matcher(sql);
            if (!table.find() || !exists(table.group(1))) {
                missing.add(sql);
            }
        }
        return missing;
    }

    private boolean exists(String table) {
        try {
            new Statements(database, Statements.BACKGROUND_TIMEOUT).exists("select 1 from " + table + " where 1 = 0");
            return true;
        } catch (JournalException e) {
            if (e.getCause() instanceof SQLException cause && UNKNOWN.contains(String.valueOf(cause.getSQLState()))) {
                return false;
            }
            throw e;
        }
    }
}
