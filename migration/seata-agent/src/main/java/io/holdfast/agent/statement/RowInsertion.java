package io.holdfast.agent.statement;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import net.sf.jsqlparser.expression.Expression;

/** An {@code INSERT ... VALUES}. A rollback deletes the rows of its after image, so they must be the new ones. */
final class RowInsertion implements Effect.Write {

    private static final Pattern GENERATOR = Pattern.compile("default|nextval\\('[^']*'\\)", Pattern.CASE_INSENSITIVE);

    private final List<String> listedColumns;
    private final List<List<? extends Expression>> rows;

    /** @param listedColumns empty for all columns */
    RowInsertion(List<String> listedColumns, List<List<? extends Expression>> rows) {
        this.listedColumns = listedColumns;
        this.rows = rows;
    }

    @Override
    public void verify(Outcome outcome) throws SQLException {
        List<String> columns = listedColumns.isEmpty() ? outcome.table.columns() : listedColumns;
        List<String> key = outcome.key();
        List<Map<String, Object>> given = new ArrayList<>();
        outcome.parameterSets.forEach(set -> rows.forEach(row -> given.add(givenKey(key, columns, row, set))));
        Unverifiable.require(given.stream().map(Map::keySet).distinct().count() == 1,
                "give the key of all rows or of none");
        for (String column : key) {
            if (!given.get(0).containsKey(column)) {
                List<Object> generated = outcome.generatedKeys.of(column);
                Unverifiable.require(generated.size() == given.size(), "the driver has not returned all generated keys."
                        + " Use a PreparedStatement, and with MariaDB's driver set returnMultiValuesGeneratedIds=true");
                IntStream.range(0, given.size()).forEach(i -> given.get(i).put(column, generated.get(i)));
            }
        }
        Image after = outcome.after;
        Set<List<String>> inserted = given.stream().map(row -> after.keyOf(key, row::get)).collect(Collectors.toSet());
        Unverifiable.require(
                inserted.size() == given.size() && after.size() == given.size() && after.keys(key).equals(inserted)
                        && (outcome.total() < 0 || outcome.total() == given.size()),
                "the undo log does not have the inserted rows. List the key columns first, and bind each exactly as its column stores it."
                        + " If a plugin adds a key as a literal, insert without a batch. With keys from a sequence, insert one row at a time");
    }

    /** Omits the columns that the database generates. */
    private static Map<String, Object> givenKey(List<String> key, List<String> columns, List<? extends Expression> row,
            Map<Integer, Object> parameters) {
        Map<String, Object> values = new HashMap<>();
        for (String column : key) {
            int position = columns.indexOf(column);
            if (position < 0 || position >= row.size() || GENERATOR.matcher(row.get(position).toString()).matches()) {
                continue;
            }
            Operand operand = Operand.of(row.get(position));
            if (operand == null) {
                throw new Unverifiable("bind the key column " + column + " as a parameter instead of an expression");
            }
            Object value = operand.value(parameters);
            if (value != null) {
                values.put(column, value);
            }
        }
        return values;
    }
}
