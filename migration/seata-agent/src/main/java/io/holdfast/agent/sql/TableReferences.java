package io.holdfast.agent.sql;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Finds each business table that a statement names, at any level of nesting. An unknown token in the place of a table counts as one. */
public final class TableReferences {

    private static final String[] AFTER_TABLES = {"where", "group", "order", "having", "limit", "union",
            "intersect", "except", "set", "returning", "values"};
    private static final String[] MYSQL_MODIFIERS = {"ignore", "low_priority", "high_priority", "delayed"};

    private static final String[] CATALOG_SCHEMAS = {"pg_catalog", "information_schema", "performance_schema", "mysql"};
    /** Those that drivers and frameworks name without their schema. */
    private static final String[] CATALOG_TABLES = {"dual", "pg_class", "pg_namespace", "pg_type", "pg_proc",
            "pg_attribute", "pg_index", "pg_constraint", "pg_description", "pg_settings", "pg_prepared_xacts"};

    /** The state within one pair of parentheses. */
    private static final class Block {
        /** Otherwise, {@code FROM} belongs to a function such as {@code EXTRACT}. */
        boolean isStatement;
        boolean listsTables;
        boolean expectsTable;
        /** A column list can follow the target of an insert. Any other name before a parenthesis is a function. */
        boolean expectsTarget;
        final Set<String> withNames = new HashSet<>();
        /** The {@code WITH} query being defined, which does not hide a table yet. */
        @Nullable
        String definedName;
    }

    private final Tokens sql;
    private final List<Integer> positions = new ArrayList<>();
    private final Deque<Block> enclosing = new ArrayDeque<>();
    private Block block = new Block();
    private int lastOpening;

    private TableReferences(Tokens sql) {
        this.sql = sql;
    }

    /** The names in their order, without schemas, and once per reference. */
    public static List<String> in(Tokens sql) {
        return positionsIn(sql).stream().map(sql::name).collect(Collectors.toCollection(ArrayList::new));
    }

    static List<Integer> positionsIn(Tokens sql) {
        TableReferences scan = new TableReferences(sql);
        for (int i = 0; i < sql.size(); i++) {
            scan.visit(i);
        }
        return scan.positions;
    }

    private void visit(int i) {
        if (sql.is(i, "(")) {
            open(i);
        } else if (sql.is(i, ")")) {
            close();
        } else if (sql.is(i - 1, ".") && !block.expectsTable || block.expectsTable && isModifier(i)) {
            return;
        } else if (beginsClause(i)) {
            block.isStatement = true;
            block.listsTables = false;
            block.expectsTable = false;
        } else if (sql.is(i, "into") || i == 0 && sql.is(0, "insert", "replace", "copy")) {
            block.expectsTable = true;
            block.expectsTarget = true;
        } else if (introducesTable(i)) {
            block.listsTables = true;
            block.expectsTable = true;
            block.expectsTarget = false;
        } else if (block.expectsTable && !sql.is(i, ".") && !sql.is(i + 1, ".")) {
            block.expectsTable = false;
            addTable(i);
        } else if (sql.is(i, "update", "share") && sql.is(i - 1, "for", "key")) {
            block.listsTables = false;
        }
    }

    private boolean isModifier(int i) {
        return sql.is(i, "into", "table", "{") || sql.is(i, "oj") && sql.is(i - 1, "{")
                || sql.is(i, "lateral") && (sql.isPostgres || sql.is(i + 1, "("))
                || (sql.isPostgres ? sql.is(i, "only") : sql.is(i, MYSQL_MODIFIERS));
    }

    /** Few keywords are reserved in all dialects, so most count as a name where a table is due. */
    private boolean beginsClause(int i) {
        if (block.expectsTable) {
            return sql.is(i - 1, "(") && sql.is(i, "select", "with", "values");
        }
        return sql.is(i, "select", "delete") || sql.isPostgres && sql.is(i, "perform")
                || sql.is(i, AFTER_TABLES) && !sql.is(i - 1, "for", "as")
                || sql.is(i, "window") && sql.is(i + 2, "as");
    }

    private boolean introducesTable(int i) {
        return sql.is(i, "join", "table") || sql.is(i, "truncate") && sql.isName(i + 1) && !sql.is(i + 1, "from")
                || sql.is(i, "from") && block.isStatement && !(sql.is(i - 1, "distinct") && sql.is(i - 2, "is", "not"))
                || sql.is(i, ",", "straight_join") && block.listsTables
                || sql.is(i, "using") && !sql.is(i + 1, "(") && (block.listsTables || block.expectsTarget)
                || sql.is(i, "update") && !sql.is(i - 1, "for", "key", "do", "then");
    }

    private void open(int i) {
        int name = i - (sql.is(i - 1, "materialized") ? 3 : 2);
        if (sql.is(name + 1, "as")) {
            name = sql.is(name, ")") ? lastOpening - 1 : name;
            if (sql.is(name - 1, "with", "recursive", ",") && !block.isStatement) {
                block.definedName = sql.name(name);
            }
            if (sql.is(name - 1, "recursive")) {
                block.withNames.add(sql.name(name));
            }
        }
        lastOpening = i;
        Block inner = new Block();
        inner.expectsTable = block.expectsTable;
        inner.listsTables = block.expectsTable;
        inner.withNames.addAll(block.withNames);
        block.expectsTable = false;
        enclosing.push(block);
        block = inner;
    }

    private void close() {
        // The tokens omit leading parentheses.
        block = enclosing.isEmpty() ? new Block() : enclosing.pop();
        if (block.definedName != null) {
            block.withNames.add(block.definedName);
        }
    }

    private void addTable(int i) {
        if (!sql.is(i, "@") && !isOfCatalog(i) && (block.expectsTarget || !sql.is(i + 1, "("))
                && (sql.is(i - 1, ".", "into", "update") || sql.is(i - 2, "delete")
                        || !block.withNames.contains(sql.name(i)))) {
            positions.add(i);
        }
    }

    private boolean isOfCatalog(int i) {
        return sql.is(i - 1, ".") ? sql.is(i - 2, CATALOG_SCHEMAS) : sql.is(i, CATALOG_TABLES);
    }
}
