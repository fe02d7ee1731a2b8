package io.holdfast.agent.statement;

import io.holdfast.agent.cache.SqlCache;
import io.holdfast.agent.table.ForeignKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import net.sf.jsqlparser.expression.Expression;
import net.sf.jsqlparser.schema.Table;
import net.sf.jsqlparser.statement.Statement;
import net.sf.jsqlparser.statement.insert.Insert;
import net.sf.jsqlparser.statement.select.Values;
import net.sf.jsqlparser.statement.update.Update;
import net.sf.jsqlparser.statement.update.UpdateSet;
import org.jspecify.annotations.Nullable;

/** The values that an {@code INSERT} or {@code UPDATE} on MariaDB or MySQL gives to the columns of its one table. Immutable. */
public final class Assignments {

    private static final SqlCache<Optional<Assignments>> CACHE = new SqlCache<>(
            (sql, isPostgres) -> Optional.ofNullable(of(new SqlText(sql, isPostgres))));

    /** Null if the statement names none. */
    public final @Nullable String schema;
    private final boolean isInsertion;
    /** Empty for all columns. */
    private final List<String> columns;
    private final List<List<? extends Expression>> rows;
    /** Those of {@code ON DUPLICATE KEY UPDATE}. */
    private final List<String> reassigned;

    private Assignments(Table table, boolean isInsertion, List<String> columns, List<List<? extends Expression>> rows,
            List<String> reassigned) {
        schema = table.getSchemaName() == null ? null : table.getSchemaName().replace("`", "");
        this.isInsertion = isInsertion;
        this.columns = columns;
        this.rows = rows;
        this.reassigned = reassigned;
    }

    /** Empty for other statements. */
    public static Optional<Assignments> of(String sql) {
        return CACHE.get(sql, false);
    }

    private static @Nullable Assignments of(SqlText text) {
        Statement statement = text.hasActiveComment ? null : Effects.parse(text);
        if (statement instanceof Update) {
            return of(((Update) statement).getTable(), false, ((Update) statement).getUpdateSets(), null);
        }
        if (!(statement instanceof Insert)) {
            return null;
        }
        Insert insert = (Insert) statement;
        if (insert.getSetUpdateSets() != null) {
            return of(insert.getTable(), true, insert.getSetUpdateSets(), insert.getDuplicateUpdateSets());
        }
        List<List<? extends Expression>> rows = insert.getSelect() instanceof Values ? Effects.rowsOf(insert) : null;
        return rows == null
                ? null
                : new Assignments(insert.getTable(), true, Effects.columnsOf(insert), rows,
                        Effects.columnsOf(insert.getDuplicateUpdateSets()));
    }

    private static Assignments of(Table table, boolean isInsertion, List<UpdateSet> sets,
            @Nullable List<UpdateSet> onDuplicate) {
        List<Expression> row = sets.stream().<Expression>flatMap(set -> set.getValues().stream())
                .collect(Collectors.toList());
        return new Assignments(table, isInsertion, Effects.columnsOf(sets), Collections.singletonList(row),
                Effects.columnsOf(onDuplicate));
    }

    /** The values of the key in each row that references a parent. Empty if only the database knows them. */
    public Optional<Set<List<Object>>> referencesOf(ForeignKey key, List<Map<Integer, Object>> parameterSets) {
        List<String> assigned = columns.isEmpty() ? key.visibleColumns : columns;
        if (key.isComputed() || !Collections.disjoint(key.columns, reassigned)) {
            return Optional.empty();
        }
        Set<List<Object>> references = new LinkedHashSet<>();
        if (!isInsertion && Collections.disjoint(key.columns, assigned)) {
            return Optional.of(references);
        }
        for (List<? extends Expression> row : rows) {
            List<Operand> operands = new ArrayList<>();
            for (String column : key.columns) {
                Operand operand = operandOf(key, column, assigned, row);
                if (operand == null) {
                    return Optional.empty();
                }
                operands.add(operand);
            }
            for (Map<Integer, Object> parameters : parameterSets) {
                List<Object> values = new ArrayList<>();
                operands.forEach(operand -> Optional.ofNullable(operand.value(parameters)).ifPresent(values::add));
                // A key with a null references nothing.
                if (values.size() == operands.size()) {
                    references.add(values);
                }
            }
        }
        return Optional.of(references);
    }

    private @Nullable Operand operandOf(ForeignKey key, String column, List<String> assigned,
            List<? extends Expression> row) {
        int position = assigned.lastIndexOf(column);
        if (position < 0) {
            return isInsertion && key.isNullByDefault(column) ? parameters -> null : null;
        }
        return row.size() == assigned.size() ? Operand.of(row.get(position)) : null;
    }
}
