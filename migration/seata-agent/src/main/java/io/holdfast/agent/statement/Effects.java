package io.holdfast.agent.statement;

import io.holdfast.agent.cache.SqlCache;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import net.sf.jsqlparser.expression.Expression;
import net.sf.jsqlparser.expression.Parenthesis;
import net.sf.jsqlparser.expression.operators.relational.ExpressionList;
import net.sf.jsqlparser.expression.operators.relational.ParenthesedExpressionList;
import net.sf.jsqlparser.parser.CCJSqlParserUtil;
import net.sf.jsqlparser.parser.ParseException;
import net.sf.jsqlparser.schema.Column;
import net.sf.jsqlparser.schema.Table;
import net.sf.jsqlparser.statement.Statement;
import net.sf.jsqlparser.statement.delete.Delete;
import net.sf.jsqlparser.statement.insert.Insert;
import net.sf.jsqlparser.statement.select.ForMode;
import net.sf.jsqlparser.statement.select.PlainSelect;
import net.sf.jsqlparser.statement.select.Values;
import net.sf.jsqlparser.statement.update.Update;
import net.sf.jsqlparser.statement.update.UpdateSet;
import org.jspecify.annotations.Nullable;

/** Determines the effect of a statement, independently of the client's parser. */
final class Effects {

    private static final Pattern QUERY = Pattern.compile("[(\\s]*(select|with|values|show)\\b");
    private static final Pattern SETTING = Pattern
            .compile("set\\s+(transaction|(local\\s+)?(lock|statement)_timeout)\\b");
    private static final Pattern LOCK = Pattern
            .compile("\\b(for\\s+(no\\s+)?(key\\s+)?(update|share)|lock\\s+in\\s+share)\\b");
    private static final Pattern WRITE = Pattern.compile("(?<![.\\w])(into|update|delete)\\b");
    private static final String SUPPORTED = "AT supports SELECT, and INSERT ... VALUES, UPDATE and DELETE on one table, without WITH, IGNORE or an upsert";
    private static final List<ForMode> EXCLUSIVE = Arrays.asList(ForMode.UPDATE, ForMode.NO_KEY_UPDATE);
    /** Beyond it, the time of the complete grammar is exponential. */
    private static final int MAX_COMPLEX_DEPTH = 6;
    private static final SqlCache<Effect> CACHE = new SqlCache<>((sql, isPostgres) -> of(new SqlText(sql, isPostgres)));

    private Effects() {
    }

    static Effect of(String sql, boolean isPostgres) {
        return CACHE.get(sql, isPostgres);
    }

    private static Effect of(SqlText text) {
        text.requireSingleStatement();
        if (SETTING.matcher(text.keywords).lookingAt()) {
            return Effect.READ;
        }
        if (QUERY.matcher(text.keywords).lookingAt()) {
            String[] unlocked = LOCK.split(text.keywords, -1);
            Unverifiable.require(!WRITE.matcher(String.join(" ", unlocked)).find(), SUPPORTED);
            return unlocked.length == 1 ? Effect.READ : lockingRead(unlocked.length == 2 ? parse(text) : null);
        }
        Unverifiable.require(!LOCK.matcher(text.keywords).find(),
                "the client ignores the lock of a subquery. Use a separate SELECT ... FOR UPDATE");
        Statement statement = parse(text);
        if (statement instanceof Insert) {
            return insertion((Insert) statement);
        }
        if (statement instanceof Update) {
            return update((Update) statement);
        }
        if (statement instanceof Delete) {
            return deletion((Delete) statement);
        }
        throw new Unverifiable(
                statement == null ? "it cannot be parsed. Quote names that are SQL keywords. " + SUPPORTED : SUPPORTED);
    }

    static @Nullable Statement parse(SqlText text) {
        Statement statement = parse(text.standard, false);
        return statement == null && CCJSqlParserUtil.getNestingDepth(text.keywords) <= MAX_COMPLEX_DEPTH
                ? parse(text.standard, true)
                : statement;
    }

    private static @Nullable Statement parse(String sql, boolean isComplex) {
        try {
            return CCJSqlParserUtil.newParser(sql).withAllowComplexParsing(isComplex).Statement();
        } catch (ParseException | RuntimeException e) {
            return null;
        }
    }

    private static Effect lockingRead(@Nullable Statement statement) {
        PlainSelect select = statement instanceof PlainSelect ? (PlainSelect) statement : null;
        if (select == null || !EXCLUSIVE.contains(select.getForMode()) || !(select.getFromItem() instanceof Table)
                || !isEmpty(select.getJoins()) || !isEmpty(select.getWithItemsList())) {
            throw new Unverifiable(
                    "only SELECT ... FOR UPDATE on one table, in standard SQL, waits for global locks. With JPA, lock an entity without joins");
        }
        requireUnqualified((Table) select.getFromItem());
        return new Effect.LockingRead(new Condition(select.getWhere(),
                select.getLimit() != null || select.getOffset() != null || select.getFetch() != null));
    }

    private static Effect insertion(Insert insert) {
        Unverifiable.require(insert.getSelect() instanceof Values && !insert.isModifierIgnore()
                && isEmpty(insert.getDuplicateUpdateSets()) && insert.getConflictAction() == null, SUPPORTED);
        requireUnqualified(insert.getTable());
        List<List<? extends Expression>> rows = rowsOf(insert);
        if (rows == null) {
            throw new Unverifiable(SUPPORTED);
        }
        return new RowInsertion(columnsOf(insert), rows);
    }

    /** For {@code INSERT ... VALUES}. Returns null if a row is not a list. */
    static @Nullable List<List<? extends Expression>> rowsOf(Insert insert) {
        ExpressionList<?> values = insert.getValues().getExpressions();
        if (values instanceof ParenthesedExpressionList) {
            return Collections.singletonList(values);
        }
        List<List<? extends Expression>> rows = new ArrayList<>();
        for (Expression row : values) {
            if (row instanceof Parenthesis) {
                rows.add(Collections.singletonList(((Parenthesis) row).getExpression()));
            } else if (row instanceof ExpressionList) {
                rows.add((ExpressionList<?>) row);
            } else {
                return null;
            }
        }
        return rows;
    }

    static List<String> columnsOf(Insert insert) {
        return names(insert.getColumns() == null ? Stream.empty() : insert.getColumns().stream());
    }

    static List<String> columnsOf(@Nullable List<UpdateSet> sets) {
        return names(sets == null ? Stream.empty() : sets.stream().flatMap(set -> set.getColumns().stream()));
    }

    private static Effect update(Update update) {
        Unverifiable.require(
                update.getFromItem() == null && isEmpty(update.getStartJoins()) && !update.isModifierIgnore(),
                SUPPORTED);
        requireUnqualified(update.getTable());
        return new RowUpdate(columnsOf(update.getUpdateSets()),
                new Condition(update.getWhere(), update.getLimit() != null));
    }

    private static Effect deletion(Delete delete) {
        // Hibernate names the alias of its only table before FROM.
        Unverifiable
                .require((delete.getTables() == null || delete.getTables().size() <= 1) && isEmpty(delete.getJoins())
                        && isEmpty(delete.getUsingList()) && !delete.isModifierIgnore(), SUPPORTED);
        requireUnqualified(delete.getTable());
        return new RowDeletion(new Condition(delete.getWhere(), delete.getLimit() != null));
    }

    private static void requireUnqualified(Table table) {
        Unverifiable.require(table.getSchemaName() == null,
                "name the table without its schema, and give each schema its own data source");
    }

    private static List<String> names(Stream<Column> columns) {
        return columns.map(column -> SqlText.columnName(column.getColumnName())).collect(Collectors.toList());
    }

    private static boolean isEmpty(@Nullable List<?> clause) {
        return clause == null || clause.isEmpty();
    }
}
