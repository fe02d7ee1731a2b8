package io.holdfast.agent.at;

import io.holdfast.agent.client.Member;
import org.jspecify.annotations.Nullable;

/** The client's metadata of a column. */
final class Column {

    private static final Member GET_NAME = Member.method("getColumnName");
    private static final Member GET_TYPE = Member.method("getDataTypeName");
    private static final Member GET_DEFAULT = Member.method("getColumnDef");
    private static final Member IS_ON_UPDATE = Member.method("isOnUpdate");

    private final Object meta;

    Column(Object meta) {
        this.meta = meta;
    }

    String name() {
        return (String) GET_NAME.get(meta);
    }

    /** Whether it has MySQL's {@code ON UPDATE CURRENT_TIMESTAMP}, which clients know since 1.5. */
    boolean changesOnUpdate() {
        return IS_ON_UPDATE.existsIn(meta) && (Boolean) IS_ON_UPDATE.get(meta);
    }

    /** The value of an {@code INSERT} that omits the column, or null if it has no default. */
    @Nullable
    Fragment defaultValue(Dialect dialect) {
        String definition = (String) GET_DEFAULT.call(meta);
        if (definition == null) {
            return null;
        }
        return new Fragment(dialect == Dialect.MYSQL ? "DEFAULT(" + dialect.quote(name()) + ")" : definition);
    }

    /** The condition that the column has a value. PostgreSQL converts more types in an assignment than in a comparison. */
    Fragment isEqualTo(Fragment value, Dialect dialect) {
        String column = dialect.quote(name());
        return dialect == Dialect.MYSQL
                ? value.between(column + " = (", ")")
                : value.between(column + " = CAST(", " AS " + postgresType() + ")");
    }

    private String postgresType() {
        String type = (String) GET_TYPE.get(meta);
        if (type.matches("(small|big)?serial")) {
            return "bigint";
        }
        return type.startsWith("\"") ? type : Dialect.POSTGRESQL.quote(type);
    }
}
