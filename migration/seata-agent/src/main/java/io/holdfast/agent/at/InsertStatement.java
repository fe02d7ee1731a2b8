package io.holdfast.agent.at;

import io.holdfast.agent.client.Member;
import java.sql.PreparedStatement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** An {@code INSERT ... VALUES} that skips or updates the rows with which it conflicts. */
final class InsertStatement {

    private static final Member GET_COLUMNS = Member.method("getColumns");
    private static final Member GET_ROWS = Member.method("getValuesList");
    private static final Member GET_VALUES = Member.method("getValues");
    private static final Member IS_IGNORE = Member.method("isIgnore");
    private static final Member IS_DO_NOTHING = Member.method("isOnConflictDoNothing");
    private static final Member GET_DUPLICATE_KEY_UPDATE = Member.method("getDuplicateKeyUpdate");
    private static final Member GET_CONFLICT_UPDATE = Member.method("getOnConflictUpdateSetItems");
    private static final Member GET_LEFT = Member.method("getLeft");
    private static final Member GET_COLUMN = Member.method("getColumn");
    private static final Member CREATE_PRINTER = Member.method("createOutputVisitor", 3);
    private static final Member ACCEPT = Member.method("accept", 1);
    private static final Pattern SEQUENCE_CALL = Pattern.compile("(?is)[^']*\\bnext(val| value)\\b.*");

    final Dialect dialect;
    final Table table;

    private final Write write;
    private final Object tree;
    private final List<?> assignments;
    private final List<@Nullable String> insertedColumns = new ArrayList<>();

    private InsertStatement(Write write, Dialect dialect, Object tree, List<?> assignments) {
        this.write = write;
        this.dialect = dialect;
        this.tree = tree;
        this.assignments = assignments;
        table = new Table(write.executor);
        ((List<?>) GET_COLUMNS.get(tree)).forEach(column -> insertedColumns.add(Syntax.columnOf(column)));
        if (insertedColumns.isEmpty()) {
            table.columns().forEach(column -> insertedColumns.add(column.name()));
        }
    }

    /** Returns null for any other statement. */
    static @Nullable InsertStatement of(Write write) {
        Dialect dialect = write.transaction.dialect();
        Object tree = write.singleTableSyntax();
        if (dialect == null || tree == null || !GET_ROWS.existsIn(tree) || ((List<?>) GET_ROWS.get(tree)).isEmpty()) {
            return null;
        }
        boolean isMysql = dialect == Dialect.MYSQL;
        List<?> assignments = (List<?>) (isMysql ? GET_DUPLICATE_KEY_UPDATE : GET_CONFLICT_UPDATE).call(tree);
        if (assignments != null && !assignments.isEmpty()) {
            return new InsertStatement(write, dialect, tree, assignments);
        }
        return (Boolean) (isMysql ? IS_IGNORE : IS_DO_NOTHING).get(tree)
                ? new InsertStatement(write, dialect, tree, Collections.emptyList())
                : null;
    }

    boolean isUpsert() {
        return !assignments.isEmpty();
    }

    /** The number of rows that the whole execution tries to insert. */
    int rowCount() {
        return ((List<?>) GET_ROWS.get(tree)).size() * parameterSetCount();
    }

    /** PostgreSQL forbids that within one statement. */
    boolean canWriteRowTwice() {
        return isUpsert() && (dialect == Dialect.MYSQL ? rowCount() : parameterSetCount()) > 1;
    }

    private int parameterSetCount() {
        return write.input instanceof Parameters ? ((Parameters) write.input).sets().size() : 1;
    }

    /** The primary key, and the columns that the statement writes. */
    List<Column> loggedColumns() {
        List<@Nullable String> names = new ArrayList<>(insertedColumns);
        table.primaryKey().forEach(column -> names.add(column.name()));
        for (Object assignment : assignments) {
            names.add(Syntax.columnOf((dialect == Dialect.MYSQL ? GET_LEFT : GET_COLUMN).get(assignment)));
        }
        return table.columns().stream().filter(column -> names.contains(null) || indexOf(column, names) >= 0
                || (isUpsert() && column.changesOnUpdate())).collect(Collectors.toList());
    }

    /** For each row to insert and each unique key, the condition that selects the row with which it would conflict. */
    List<Fragment> conflictConditions() {
        List<Fragment> conditions = new ArrayList<>();
        for (List<Column> key : table.uniqueKeys()) {
            for (Object row : (List<?>) GET_ROWS.get(tree)) {
                List<List<Fragment>> comparisons = key.stream()
                        .map(column -> comparisons(column, (List<?>) GET_VALUES.get(row))).collect(Collectors.toList());
                if (comparisons.stream().noneMatch(List::isEmpty)) {
                    IntStream.range(0, parameterSetCount()).forEach(set -> conditions.add(Fragment.join("AND",
                            comparisons.stream().map(each -> each.get(set)).collect(Collectors.toList()))));
                }
            }
        }
        return conditions;
    }

    /** One for each parameter set, or none if the database generates the value. */
    private List<Fragment> comparisons(Column column, List<?> row) {
        int index = indexOf(column, insertedColumns);
        List<Fragment> values = index < 0 || index >= row.size() ? null : print(row.get(index));
        if (values == null || values.get(0).sql.equalsIgnoreCase("DEFAULT")) {
            Fragment value = column.defaultValue(dialect);
            values = value == null ? Collections.emptyList() : Collections.nCopies(parameterSetCount(), value);
        }
        return values.stream().filter(value -> !SEQUENCE_CALL.matcher(value.sql).matches())
                .map(value -> column.isEqualTo(value, dialect)).collect(Collectors.toList());
    }

    /** The client's printer also collects the values of the placeholders, for each parameter set. */
    private List<Fragment> print(Object expression) {
        List<List<@Nullable Object>> sets = new ArrayList<>();
        StringBuilder sql = new StringBuilder();
        ACCEPT.call(expression, CREATE_PRINTER.get(Objects.requireNonNull(write.recognizer()),
                write.proxy instanceof PreparedStatement ? write.proxy : null, sets, sql));
        return sets.isEmpty()
                ? Collections.nCopies(parameterSetCount(), new Fragment(sql.toString()))
                : sets.stream().map(values -> new Fragment(sql.toString(), values)).collect(Collectors.toList());
    }

    private static int indexOf(Column column, List<@Nullable String> names) {
        return IntStream.range(0, names.size()).filter(i -> column.name().equalsIgnoreCase(names.get(i))).findFirst()
                .orElse(-1);
    }
}
