package io.holdfast.cli.seata;

import io.holdfast.cli.jdbc.Database;
import io.holdfast.cli.jdbc.DatabaseUrl;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that name the databases of the applications, and the checks of those databases. */
final class BusinessDatabases {

    private static final String PASSWORD_VARIABLE = "HOLDFAST_DATABASE_PASSWORD";

    @Option(names = "--database", paramLabel = "JDBC_URL", description = "A PostgreSQL, MariaDB or MySQL database that AT branches write. Repeatable. Reads the password from "
            + PASSWORD_VARIABLE + ".")
    private List<String> databases = new ArrayList<>();

    @Option(names = "--non-at-database", paramLabel = "JDBC_URL", description = "A business database without an undo log table, which is checked only for XA branches, TCC branches and state machines. Repeatable.")
    private List<String> nonAtDatabases = new ArrayList<>();

    @Option(names = "--undo-table", paramLabel = "TABLE", description = "The undo log table (default: undo_log, on PostgreSQL in every schema).")
    private String undoTable = XidTable.UNDO_LOG.name();

    @Option(names = "--fence-table", paramLabel = "TABLE", description = "The TCC fence table of every database (default: tcc_fence_log, where it exists).")
    private @Nullable String fenceTable;

    /** @throws IllegalArgumentException if an option is missing or invalid */
    void validate() {
        if (atUrls().size() + nonAtUrls().size() == 0) {
            throw new IllegalArgumentException("name every business database with --database or --non-at-database");
        }
        XidTable.requireName("--undo-table", undoTable);
        if (fenceTable != null) {
            XidTable.requireName("--fence-table", fenceTable);
        }
    }

    List<Finding> checkSchemas() {
        return inspect(database -> {
            database.requireTable(undoTable);
            return concat(BranchKeys.check(database, undoTable), tablesOf(database).check());
        }, database -> {
            if (fenceTable != null) {
                database.requireTable(fenceTable);
            }
            return concat(BranchKeys.check(database, fenceTableOrDefault()), tablesOf(database).checkEngines());
        });
    }

    List<Finding> checkBranches() {
        return inspect(database -> XidTable.UNDO_LOG.checkAs(undoTable, database),
                database -> concat(checkFence(database), XidTable.STATE_LOG.checkIfPresent(database),
                        List.of(PreparedBranches.check(database))));
    }

    /** A database need not have the default table. */
    private List<Finding> checkFence(Database database) throws SQLException {
        String table = fenceTableOrDefault();
        if (fenceTable == null && !database.hasTable(table)) {
            return List.of(new Finding(Finding.Status.NOTE,
                    database.url() + ": there is no " + table + "; pass --fence-table if it has another name"));
        }
        return XidTable.FENCE_LOG.checkAs(table, database);
    }

    private List<Finding> inspect(Inspection ofAt, Inspection ofAny) {
        List<Finding> findings = new ArrayList<>();
        for (DatabaseUrl url : atUrls()) {
            findings.addAll(Inspection.run(url, database -> concat(ofAt.of(database), ofAny.of(database))));
        }
        for (DatabaseUrl url : nonAtUrls()) {
            findings.addAll(Inspection.run(url, ofAny));
        }
        return findings;
    }

    private UnsafeTables tablesOf(Database database) {
        return new UnsafeTables(database, List.of(undoTable, fenceTableOrDefault()));
    }

    private String fenceTableOrDefault() {
        return Objects.requireNonNullElse(fenceTable, XidTable.FENCE_LOG.name());
    }

    private List<DatabaseUrl> atUrls() {
        return databases.stream().map(text -> new DatabaseUrl("--database", PASSWORD_VARIABLE, text)).toList();
    }

    private List<DatabaseUrl> nonAtUrls() {
        return nonAtDatabases.stream().map(text -> new DatabaseUrl("--non-at-database", PASSWORD_VARIABLE, text))
                .toList();
    }

    @SafeVarargs
    private static List<Finding> concat(List<Finding>... parts) {
        List<Finding> findings = new ArrayList<>();
        for (List<Finding> part : parts) {
            findings.addAll(part);
        }
        return findings;
    }
}
