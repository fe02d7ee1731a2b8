package io.holdfast.agent.statement;

import java.math.BigDecimal;
import java.util.Map;
import net.sf.jsqlparser.expression.DoubleValue;
import net.sf.jsqlparser.expression.Expression;
import net.sf.jsqlparser.expression.JdbcParameter;
import net.sf.jsqlparser.expression.LongValue;
import net.sf.jsqlparser.expression.NullValue;
import net.sf.jsqlparser.expression.SignedExpression;
import net.sf.jsqlparser.expression.StringValue;
import org.jspecify.annotations.Nullable;

/** A constant or a parameter, whose value the agent knows without the database. */
@FunctionalInterface
interface Operand {

    @Nullable
    Object value(Map<Integer, Object> parameters);

    /** Returns null for any other expression. */
    static @Nullable Operand of(Expression expression) {
        if (expression instanceof JdbcParameter) {
            int index = ((JdbcParameter) expression).getIndex();
            return parameters -> Bindings.value(parameters, index);
        }
        if (expression instanceof StringValue && ((StringValue) expression).getPrefix() == null) {
            String text = ((StringValue) expression).getValue().replace("''", "'");
            return parameters -> text;
        }
        if (expression instanceof NullValue) {
            return parameters -> null;
        }
        boolean isNegative = expression instanceof SignedExpression && ((SignedExpression) expression).getSign() == '-';
        Expression unsigned = isNegative ? ((SignedExpression) expression).getExpression() : expression;
        if (unsigned instanceof LongValue || unsigned instanceof DoubleValue) {
            BigDecimal number = new BigDecimal(expression.toString());
            return parameters -> number;
        }
        return null;
    }
}
