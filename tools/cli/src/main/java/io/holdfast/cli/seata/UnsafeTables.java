package io.holdfast.cli.seata;

import io.holdfast.cli.jdbc.Database;
import io.holdfast.cli.seata.Finding.Status;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** Reports the tables whose writes Seata's AT client fails to undo. */
final class UnsafeTables {

    private final Database database;
    private final List<String> clientTables;

    /** @param clientTables the undo log and the fence, whose columns no rollback restores */
    UnsafeTables(Database database, List<String> clientTables) {
        this.clientTables = clientTables;
        this.database = database;
    }

    /** Omits {@link #checkEngines}. */
    List<Finding> check() throws SQLException {
        List<Finding> findings = new ArrayList<>();
        for (TableDefect defect : TableDefect.values()) {
            if (defect != TableDefect.STORAGE) {
                findings.addAll(check(defect));
            }
        }
        findings.addAll(report(ValueScan.DEFECT, new ValueScan(database).findTables(table -> !isOfClient(table))));
        if (!database.isPostgres()) {
            findings.add(new Finding(Status.NOTE, database.url()
                    + ": triggers and foreign keys are visible only with the privileges TRIGGER and REFERENCES"));
        }
        return findings;
    }

    private List<Finding> check(TableDefect defect) throws SQLException {
        boolean affectsClientTables = switch (defect) {
            case COLUMN_TYPE, GENERATED_COLUMN, FRACTIONS, VERSIONING, NAMESAKE -> false;
            default -> true;
        };
        List<String> tables = defect.findTables(database).stream()
                .filter(table -> affectsClientTables || !isOfClient(table)).distinct().sorted().toList();
        List<String> subjects = new ArrayList<>();
        for (String table : tables) {
            List<String> columns = defect.findColumns(database, table);
            subjects.add(columns.isEmpty() ? table : table + " (" + String.join(", ", columns) + ")");
        }
        return report(defect.description(), subjects);
    }

    /** The only defect that also affects XA branches and fenced actions. */
    List<Finding> checkEngines() throws SQLException {
        return check(TableDefect.STORAGE);
    }

    /** PostgreSQL qualifies the tables outside the search path. */
    private boolean isOfClient(String table) {
        String name = table.substring(table.lastIndexOf('.') + 1);
        return clientTables.stream().anyMatch(name::equalsIgnoreCase) || name.startsWith("seata_state_");
    }

    private List<Finding> report(String defect, List<String> tables) {
        return tables.stream().map(table -> new Finding(Status.DEFECT, database.url() + " " + table + ": " + defect))
                .toList();
    }
}
