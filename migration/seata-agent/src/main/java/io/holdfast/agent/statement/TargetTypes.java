package io.holdfast.agent.statement;

import java.math.BigDecimal;
import java.sql.Types;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.util.UUID;

/** The SQL types for which a driver sends a value as it would without a target type. */
final class TargetTypes {

    private TargetTypes() {
    }

    static boolean keeps(int type, Object value) {
        switch (type) {
            case Types.CHAR :
            case Types.VARCHAR :
            case Types.NCHAR :
            case Types.NVARCHAR :
            case Types.LONGVARCHAR :
                return value instanceof String;
            case Types.TINYINT :
            case Types.SMALLINT :
            case Types.INTEGER :
            case Types.BIGINT :
                return isInteger(value);
            case Types.NUMERIC :
            case Types.DECIMAL :
                return isInteger(value) || value instanceof BigDecimal;
            case Types.BIT :
            case Types.BOOLEAN :
                return value instanceof Boolean;
            case Types.DATE :
                return value instanceof LocalDate;
            case Types.TIMESTAMP :
                return value instanceof LocalDateTime;
            case Types.TIMESTAMP_WITH_TIMEZONE :
                return value instanceof OffsetDateTime;
            default :
                return type == Types.OTHER && (value instanceof UUID || value instanceof String);
        }
    }

    private static boolean isInteger(Object value) {
        return value instanceof Long || value instanceof Integer || value instanceof Short || value instanceof Byte;
    }
}
