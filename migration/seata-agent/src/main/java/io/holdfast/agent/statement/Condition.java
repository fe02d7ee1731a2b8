package io.holdfast.agent.statement;

import io.holdfast.agent.sql.RecentVerdicts.Inspection;
import java.sql.SQLException;
import java.time.temporal.Temporal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import net.sf.jsqlparser.expression.CastExpression;
import net.sf.jsqlparser.expression.Expression;
import net.sf.jsqlparser.expression.Parenthesis;
import net.sf.jsqlparser.expression.operators.conditional.AndExpression;
import net.sf.jsqlparser.expression.operators.conditional.OrExpression;
import net.sf.jsqlparser.expression.operators.relational.Between;
import net.sf.jsqlparser.expression.operators.relational.ComparisonOperator;
import net.sf.jsqlparser.expression.operators.relational.EqualsTo;
import net.sf.jsqlparser.expression.operators.relational.ExpressionList;
import net.sf.jsqlparser.expression.operators.relational.InExpression;
import net.sf.jsqlparser.expression.operators.relational.IsNullExpression;
import net.sf.jsqlparser.schema.Column;
import org.jspecify.annotations.Nullable;

/** The {@code WHERE} clause of a statement, which the client prints and binds again to find its rows. Not modified after its construction. */
final class Condition {

    private static final Pattern VOLATILE_NAME = Pattern
            .compile("(current_|local|utc_)(date|time|timestamp)|sysdate|rownum");

    private final Map<String, Operand> equalities = new HashMap<>();
    /** The columns that equal the cast of an operand, whose value only the database knows. */
    private final Set<String> castEqualities = new HashSet<>();
    private final List<Operand> operands = new ArrayList<>();
    private final boolean isSimple;
    private final boolean isLimited;
    /** The length of the list of each {@code column IN (...)}. */
    private final Map<String, Integer> listSizes = new HashMap<>();
    private int termCount;

    Condition(@Nullable Expression where, boolean isLimited) {
        this.isLimited = isLimited;
        isSimple = where == null || collectAlternatives(where);
    }

    /** Whether each row that the client has found and locked is certain to match the statement too. */
    boolean isRepeatable(TargetTable table, List<Map<Integer, Object>> parameterSets) throws SQLException {
        return isRepeatable(parameterSets, () -> matchesOneRow(table, parameterSets));
    }

    boolean isRepeatable(List<Map<Integer, Object>> parameterSets, Inspection<Boolean> matchesOneRow)
            throws SQLException {
        return isSimple && parameterSets.stream()
                .allMatch(set -> operands.stream().allMatch(operand -> isBoundAlike(operand.value(set))))
                && (!isLimited || matchesOneRow.run());
    }

    private boolean matchesOneRow(TargetTable table, List<Map<Integer, Object>> parameterSets) throws SQLException {
        return exactKey(table, parameterSets).isPresent();
    }

    /** The primary or unique key for which each parameter set names one row. */
    Optional<List<String>> exactKey(TargetTable table, List<Map<Integer, Object>> parameterSets) throws SQLException {
        Predicate<List<String>> isExact = key -> determines(key) && key.stream().noneMatch(column -> parameterSets
                .stream().anyMatch(set -> table.column(column).isConvertedFor(valueOf(column, set))));
        return isExact.test(table.primaryKey())
                ? Optional.of(table.primaryKey())
                : table.uniqueKeys().stream().filter(isExact).findFirst();
    }

    boolean determines(List<String> key) {
        return equalities.keySet().containsAll(key);
    }

    boolean selectsOneRow(List<String> key) {
        return key.stream().allMatch(column -> equalities.containsKey(column) || castEqualities.contains(column));
    }

    /** How many values of the key it names with a list for one column. Otherwise 1. */
    int countNamedRows(List<String> key) {
        List<String> open = key.stream().filter(column -> !selectsOneRow(Collections.singletonList(column)))
                .collect(Collectors.toList());
        return open.size() == 1 ? listSizes.getOrDefault(open.get(0), 1) : 1;
    }

    boolean hasTermsBeyond(List<String> key) {
        return termCount > key.size();
    }

    boolean equatesColumn(Pattern name) {
        return equalities.keySet().stream().anyMatch(column -> name.matcher(column).matches());
    }

    /** For a column that this condition {@link #determines}. */
    @Nullable
    Object valueOf(String column, Map<Integer, Object> parameters) {
        return Objects.requireNonNull(equalities.get(column)).value(parameters);
    }

    /** The client drops the calendar of a date, and cannot read a stream twice. */
    private static boolean isBoundAlike(@Nullable Object value) {
        return value == null || value instanceof String || value instanceof Number || value instanceof Boolean
                || value instanceof UUID || value instanceof Temporal;
    }

    /** Admits {@code OR} only where it needs no parentheses, which the client can drop. */
    private boolean collectAlternatives(Expression expression) {
        if (expression instanceof Parenthesis) {
            return collectAlternatives(((Parenthesis) expression).getExpression());
        }
        if (!(expression instanceof OrExpression)) {
            return collect(expression);
        }
        boolean areSimple = collectAlternatives(((OrExpression) expression).getLeftExpression())
                && collectAlternatives(((OrExpression) expression).getRightExpression());
        equalities.clear();
        castEqualities.clear();
        listSizes.clear();
        return areSimple;
    }

    /** Returns whether the expression has only comparisons of columns and operands, joined by {@code AND}. */
    private boolean collect(Expression expression) {
        if (expression instanceof Parenthesis) {
            return collect(((Parenthesis) expression).getExpression());
        }
        if (expression instanceof AndExpression) {
            boolean isLeftSimple = collect(((AndExpression) expression).getLeftExpression());
            return collect(((AndExpression) expression).getRightExpression()) && isLeftSimple;
        }
        termCount++;
        if (expression instanceof ComparisonOperator) {
            Expression left = ((ComparisonOperator) expression).getLeftExpression();
            Expression right = ((ComparisonOperator) expression).getRightExpression();
            if (expression instanceof EqualsTo) {
                noteEquality(left, right);
                noteEquality(right, left);
            }
            return collectTerm(left) && collectTerm(right);
        }
        if (expression instanceof InExpression) {
            InExpression in = (InExpression) expression;
            if (!in.isNot() && in.getLeftExpression() instanceof Column
                    && in.getRightExpression() instanceof ExpressionList) {
                listSizes.put(SqlText.columnName(((Column) in.getLeftExpression()).getColumnName()),
                        ((ExpressionList<?>) in.getRightExpression()).size());
            }
            return collectTerm(in.getLeftExpression()) && collectTerm(in.getRightExpression());
        }
        if (expression instanceof Between) {
            Between range = (Between) expression;
            return collectTerm(range.getLeftExpression()) && collectTerm(range.getBetweenExpressionStart())
                    && collectTerm(range.getBetweenExpressionEnd());
        }
        return expression instanceof IsNullExpression
                && collectTerm(((IsNullExpression) expression).getLeftExpression());
    }

    private void noteEquality(Expression column, Expression value) {
        if (!(column instanceof Column)) {
            return;
        }
        String name = SqlText.columnName(((Column) column).getColumnName());
        Operand operand = Operand.of(value);
        if (operand != null) {
            equalities.put(name, operand);
        } else if (value instanceof CastExpression
                && Operand.of(((CastExpression) value).getLeftExpression()) != null) {
            castEqualities.add(name);
        }
    }

    private boolean collectTerm(Expression term) {
        if (term instanceof Parenthesis) {
            return collectTerm(((Parenthesis) term).getExpression());
        }
        if (term instanceof ExpressionList) {
            return ((ExpressionList<?>) term).stream().allMatch(this::collectTerm);
        }
        if (term instanceof Column) {
            return !VOLATILE_NAME.matcher(SqlText.columnName(((Column) term).getColumnName())).matches();
        }
        Operand operand = Operand.of(term);
        return operand != null && operands.add(operand);
    }
}
