package io.holdfast.agent.statement;

import io.holdfast.agent.hook.Members;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.sql.Date;
import java.sql.Types;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A column of a {@link TargetTable}. Immutable. */
final class TargetColumn {

    private static final List<Integer> EXACT_NUMBERS = Arrays.asList(Types.TINYINT, Types.SMALLINT, Types.INTEGER,
            Types.BIGINT, Types.DECIMAL, Types.NUMERIC);
    private static final List<Integer> OTHER_NUMBERS = Arrays.asList(Types.BIT, Types.BOOLEAN, Types.REAL, Types.FLOAT,
            Types.DOUBLE);

    /** As the database spells it. */
    final String name;

    private final Object metadata;
    private final int type;
    private final boolean isPostgres;

    TargetColumn(Object metadata, boolean isPostgres) {
        this.metadata = metadata;
        name = (String) Members.get(metadata, "getColumnName");
        type = (Integer) Members.get(metadata, "getDataType");
        this.isPostgres = isPostgres;
    }

    /** MariaDB and MySQL compare a text column with a number as numbers, so that several values of a unique key can match. */
    boolean isConvertedFor(@Nullable Object value) {
        return !isPostgres && (value instanceof Number || value instanceof Boolean) && !EXACT_NUMBERS.contains(type)
                && !OTHER_NUMBERS.contains(type);
    }

    /** The value that a row has if it equals the operand, up to its collation. Empty if only the database knows it. */
    Optional<Object> storedFormOf(Object operand) {
        try {
            if (EXACT_NUMBERS.contains(type)) {
                return Optional.of(new BigDecimal(operand.toString())
                        .setScale((Integer) Members.get(metadata, "getDecimalDigits"), RoundingMode.UNNECESSARY));
            }
            if ("uuid".equalsIgnoreCase((String) Members.call(metadata, "getDataTypeName")) && isPostgres) {
                return Optional.of(UUID.fromString(operand.toString()));
            }
        } catch (IllegalArgumentException | ArithmeticException e) {
            return Optional.empty();
        }
        // PostgreSQL pads a CHAR.
        boolean isText = type == Types.VARCHAR || type == Types.LONGVARCHAR || type == Types.CHAR && !isPostgres;
        return Optional.of(operand).filter(value -> isText
                ? value instanceof String
                : type == Types.DATE && (value instanceof LocalDate || value instanceof Date));
    }
}
