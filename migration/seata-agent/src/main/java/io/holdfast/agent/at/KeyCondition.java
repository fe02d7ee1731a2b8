package io.holdfast.agent.at;

import io.holdfast.agent.client.Member;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Recognizes a condition that compares each column of a unique key with a parameter or a literal. */
final class KeyCondition {

    private static final Member GET_WHERE = Member.method("getWhere");
    private static final Member GET_OPERATOR = Member.method("getOperator");
    private static final Member GET_LEFT = Member.method("getLeft");
    private static final Member GET_RIGHT = Member.method("getRight");
    private static final Member GET_VALUE = Member.method("getValue");
    private static final Member GET_INDEX = Member.method("getIndex");

    private KeyCondition() {
    }

    static boolean selectsOneRow(Write write) {
        Object statement = write.singleTableSyntax();
        if (statement == null) {
            return false;
        }
        Set<String> columns = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        collectFixedColumns(GET_WHERE.call(statement), columns);
        return new Table(write.executor).hasUniqueKeyIn(columns);
    }

    private static void collectFixedColumns(@Nullable Object condition, Set<String> columns) {
        if (condition == null || !GET_LEFT.existsIn(condition) || !GET_OPERATOR.existsIn(condition)) {
            return;
        }
        String operator = ((Enum<?>) GET_OPERATOR.get(condition)).name();
        Object left = GET_LEFT.get(condition);
        Object right = GET_RIGHT.get(condition);
        if (operator.equals("BooleanAnd")) {
            collectFixedColumns(left, columns);
            collectFixedColumns(right, columns);
        } else if (operator.equals("Equality") && (GET_INDEX.existsIn(right) || GET_VALUE.existsIn(right))) {
            Optional.ofNullable(Syntax.columnOf(left)).ifPresent(columns::add);
        }
    }
}
