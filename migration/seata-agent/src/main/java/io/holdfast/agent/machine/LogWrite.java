package io.holdfast.agent.machine;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.protocol.Veto;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Commits a row of the engine's log only if it reads back unchanged. A database or driver can truncate or transcode text without an error. */
final class LogWrite {

    /** The texts on which a recovery depends, of definitions, instances and states. */
    private enum Column {
        ID("getId"),
        MACHINE_INST_ID("getMachineInstanceId"),
        MACHINE_ID("getMachineId"),
        PARENT_ID("getParentId"),
        TENANT_ID("getTenantId"),
        STATE_ID_COMPENSATED_FOR("getStateIdCompensatedFor"),
        STATE_ID_RETRIED_FOR("getStateIdRetriedFor"),
        NAME("getName"),
        CONTENT("getContent"),
        BUSINESS_KEY("getBusinessKey"),
        START_PARAMS("getSerializedStartParams"),
        END_PARAMS("getSerializedEndParams"),
        INPUT_PARAMS("getSerializedInputParams"),
        OUTPUT_PARAMS("getSerializedOutputParams");

        private final String getter;

        Column(String getter) {
            this.getter = getter;
        }

        String sql() {
            return name().toLowerCase(Locale.ROOT);
        }

        boolean isKey() {
            return this == ID || this == MACHINE_INST_ID;
        }

        /** Empty for null, because some databases do not distinguish them. */
        String of(Object row) {
            return Objects.toString(Members.call(row, getter), "");
        }
    }

    /** The names of the tables, after their configured prefix. */
    private static final String STATES = "state_inst";
    private static final String INSTANCES = "state_machine_inst";
    private static final Pattern STATEMENT = Pattern.compile(
            "(?s)(?:INSERT INTO|UPDATE) (?<table>\\S*state_(?:machine_def|machine_inst|inst))\\b(?<rest>.*)");

    private final String sql;
    private final String table;
    private final List<Column> columns;
    private final Object binder;
    private final Object row;

    private LogWrite(Matcher statement, Object binder, Object row) {
        sql = statement.group();
        table = statement.group("table");
        List<String> words = Arrays.asList(statement.group("rest").split("\\W+", -1));
        columns = Stream.of(Column.values()).filter(column -> words.contains(column.sql()))
                .collect(Collectors.toList());
        this.binder = binder;
        this.row = row;
    }

    /** Replaces the store's update, which commits at once. */
    static @Nullable Completion enter(Call update) throws ReflectiveOperationException {
        Matcher statement = STATEMENT.matcher((String) update.argument(0));
        if (!statement.matches()) {
            // A subclass of the store writes a table of its own.
            return null;
        }
        LogWrite write = new LogWrite(statement, update.argument(1), update.argument(2));
        DataSource source = (DataSource) Objects.requireNonNull(Members.field(update.target(), "dataSource"));
        try (Connection connection = source.getConnection()) {
            update.returnInstead(write.commitOn(connection));
        } catch (SQLException e) {
            throw (RuntimeException) Seata.type("common.exception.StoreException").getConstructor(Throwable.class)
                    .newInstance(e);
        }
        return () -> Outcomes.ofUpdate(update);
    }

    private int commitOn(Connection connection) throws SQLException {
        boolean autoCommits = connection.getAutoCommit();
        connection.setAutoCommit(false);
        int count;
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            Members.call(binder, "toStatement", row, statement);
            count = statement.executeUpdate();
            if (count > 0) {
                requireUnchanged(connection);
                requireClaim(connection);
            }
            connection.commit();
        } catch (Throwable e) {
            try {
                connection.rollback();
                connection.setAutoCommit(autoCommits);
            } catch (SQLException broken) {
                e.addSuppressed(broken);
            }
            throw e;
        }
        connection.setAutoCommit(autoCommits);
        return count;
    }

    private void requireClaim(Connection connection) throws SQLException {
        if (sql.startsWith("INSERT") && table.endsWith(STATES)) {
            InstanceClaim.hold(new Instance(Members.get(row, "getStateMachineInstance")), connection,
                    table.substring(0, table.length() - STATES.length()) + INSTANCES);
        }
    }

    private void requireUnchanged(Connection connection) throws SQLException {
        List<Column> key = columns.stream().filter(Column::isKey).collect(Collectors.toList());
        String query = "select " + columns.stream().map(Column::sql).collect(Collectors.joining(", ")) + " from "
                + table
                + " where " + key.stream().map(column -> column.sql() + " = ?").collect(Collectors.joining(" and "));
        try (PreparedStatement select = connection.prepareStatement(query)) {
            for (int i = 0; i < key.size(); i++) {
                select.setString(i + 1, key.get(i).of(row));
            }
            try (ResultSet stored = select.executeQuery()) {
                boolean isFound = stored.next();
                for (Column column : columns) {
                    if (!isFound || !column.of(row).equals(Objects.toString(stored.getString(column.sql()), ""))) {
                        throw new IllegalStateException(Veto.refuse(table + "." + column.sql()
                                + " would change a text that a recovery reads. Make it a longer text column,"
                                + " and use full Unicode, such as utf8mb4, for it and for the connection"));
                    }
                }
            }
        }
    }
}
