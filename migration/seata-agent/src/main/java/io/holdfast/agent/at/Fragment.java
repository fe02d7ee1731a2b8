package io.holdfast.agent.at;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/** A piece of SQL with the values of its placeholders. Immutable. */
final class Fragment {

    final String sql;
    final List<@Nullable Object> values;

    Fragment(String sql) {
        this(sql, Collections.emptyList());
    }

    Fragment(String sql, List<@Nullable Object> values) {
        this.sql = sql;
        this.values = values;
    }

    static Fragment join(String operator, List<Fragment> operands) {
        StringJoiner sql = new StringJoiner(") " + operator + " (", "(", ")");
        List<@Nullable Object> values = new ArrayList<>();
        for (Fragment operand : operands) {
            sql.add(operand.sql);
            values.addAll(operand.values);
        }
        return new Fragment(sql.toString(), values);
    }

    Fragment between(String prefix, String suffix) {
        return new Fragment(prefix + sql + suffix, values);
    }
}
