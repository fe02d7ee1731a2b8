package io.holdfast.agent.table;

import io.holdfast.agent.hook.Members;
import org.jspecify.annotations.Nullable;

/** One value of an image. */
final class Cell {

    /** Seata's {@code Field}. */
    final Object field;

    Cell(Object field) {
        this.field = field;
    }

    String column() {
        return (String) Members.get(field, "getName");
    }

    @Nullable
    Object value() {
        return Members.call(field, "getValue");
    }

    int jdbcType() {
        return (Integer) Members.get(field, "getType");
    }

    boolean isKey() {
        return ((Enum<?>) Members.get(field, "getKeyType")).name().equals("PRIMARY_KEY");
    }
}
