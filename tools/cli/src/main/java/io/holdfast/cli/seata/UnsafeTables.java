package io.holdfast.cli.seata;

import io.holdfast.agent.table.Catalog;
import io.holdfast.agent.table.TableDefect;
import io.holdfast.cli.seata.Finding.Status;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** Reports the tables whose writes AT clients can fail to undo without an error, except those that the user has accepted. */
final class UnsafeTables {

    private final Database database;
    private final Catalog catalog;
    private final List<String> accepted;
    private final List<String> clientTables;

    /** @param clientTables the undo log and the fence, whose columns no rollback restores */
    UnsafeTables(Database database, List<String> accepted, List<String> clientTables) {
        this.clientTables = clientTables;
        this.database = database;
        this.accepted = accepted;
        catalog = new Catalog(database.url().isPostgres(), database::column);
    }

    /** Omits {@link #checkEngines}. */
    List<Finding> check() throws SQLException {
        List<Finding> findings = new ArrayList<>();
        for (TableDefect defect : TableDefect.values()) {
            if (defect != TableDefect.STORAGE) {
                findings.addAll(check(defect));
            }
        }
        if (!catalog.showsTriggers(catalog.currentSchema())) {
            findings.add(new Finding(Status.ERROR,
                    database.url() + ": foreign keys and triggers may be hidden; grant TRIGGER on the database"));
        }
        if (!catalog.showsAllForeignKeys()) {
            findings.add(new Finding(Status.ERROR,
                    database.url() + ": the foreign keys of other databases may be hidden; grant REFERENCES on *.*"));
        }
        return findings;
    }

    private List<Finding> check(TableDefect defect) throws SQLException {
        boolean affectsClientTables = switch (defect) {
            case COLUMN_TYPE, DRIVER_DEPENDENT_COLUMN, VERSIONING, NAMESAKE -> false;
            default -> true;
        };
        List<String> tables = unaccepted(
                defect.findTables(catalog).stream().filter(table -> affectsClientTables || !isOfClient(table))
                        .toList());
        List<String> columns = new ArrayList<>();
        for (String table : tables) {
            defect.findColumns(catalog, table).forEach(column -> columns.add(table + "." + column));
        }
        return report(defect.description(), tables, columns);
    }

    /** The only defect that also affects XA branches and fenced actions. */
    List<Finding> checkEngines() throws SQLException {
        return check(TableDefect.STORAGE);
    }

    /** Too slow for the pause of a switch. */
    List<Finding> checkValues() throws SQLException {
        return report(ValueScan.DEFECT,
                unaccepted(new ValueScan(database, catalog)
                        .findTables(table -> !accepted.contains(table) && !isOfClient(table))),
                List.of());
    }

    /** PostgreSQL qualifies the tables outside the search path. */
    private boolean isOfClient(String table) {
        String name = table.substring(table.lastIndexOf('.') + 1);
        return clientTables.stream().anyMatch(name::equalsIgnoreCase) || name.startsWith("seata_state_");
    }

    private List<String> unaccepted(List<String> tables) {
        return tables.stream().filter(table -> !accepted.contains(table)).distinct().sorted().toList();
    }

    private List<Finding> report(String defect, List<String> tables, List<String> columns) {
        return tables.isEmpty()
                ? List.of()
                : List.of(new Finding(Status.BLOCKED, database.url() + ": tables with " + defect + ": "
                        + String.join(",", tables)
                        + ". Keep branches and @GlobalLock out of each or test its rollbacks, then add --accept-table"
                        + (columns.isEmpty() ? "" : ". Columns: " + String.join(", ", columns))));
    }
}
