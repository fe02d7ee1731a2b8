package io.holdfast.cli.seata;

import io.holdfast.cli.seata.Finding.Status;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** Reports the tables whose writes AT clients can fail to undo without an error. */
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
        return findings;
    }

    private List<Finding> check(TableDefect defect) throws SQLException {
        boolean affectsClientTables = switch (defect) {
            case COLUMN_TYPE, DRIVER_DEPENDENT_COLUMN, VERSIONING, NAMESAKE -> false;
            default -> true;
        };
        List<String> tables = defect.findTables(database).stream()
                .filter(table -> affectsClientTables || !isOfClient(table)).distinct().sorted().toList();
        List<String> columns = new ArrayList<>();
        for (String table : tables) {
            defect.findColumns(database, table).forEach(column -> columns.add(table + "." + column));
        }
        return report(defect.description(), tables, columns);
    }

    /** The only defect that also affects XA branches and fenced actions. */
    List<Finding> checkEngines() throws SQLException {
        return check(TableDefect.STORAGE);
    }

    List<Finding> checkValues() throws SQLException {
        return report(ValueScan.DEFECT, new ValueScan(database).findTables(table -> !isOfClient(table)), List.of());
    }

    /** PostgreSQL qualifies the tables outside the search path. */
    private boolean isOfClient(String table) {
        String name = table.substring(table.lastIndexOf('.') + 1);
        return clientTables.stream().anyMatch(name::equalsIgnoreCase) || name.startsWith("seata_state_");
    }

    private List<Finding> report(String defect, List<String> tables, List<String> columns) {
        return tables.isEmpty()
                ? List.of()
                : List.of(new Finding(Status.BLOCKED, database.url() + ": tables with " + defect + ": "
                        + String.join(",", tables)
                        + (columns.isEmpty() ? "" : ". Columns: " + String.join(", ", columns))));
    }
}
