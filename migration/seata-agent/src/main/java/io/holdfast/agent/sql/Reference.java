package io.holdfast.agent.sql;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A table, view or routine that a statement names, and what the statement does to it. Immutable. */
public final class Reference {

    /** The kinds of names. */
    public enum Kind {
        /** Or a view. */
        TABLE,
        /** Or any other word before a parenthesis. */
        ROUTINE,
        /** The triggers and rules that an insertion into the table runs. */
        INSERTION,
        /** Likewise. */
        UPDATE,
        /** Likewise, and its cascades. */
        DELETION,
        /** The cascades of an update of {@code TABLE.COLUMN}. */
        KEY_UPDATE,
        /** Stands for the tables of a definition that is hidden or builds its SQL. */
        UNKNOWN_TABLES,
        /** The rows that a table of a federating engine keeps in a database which the catalog does not name. */
        REMOTE_ROWS
    }

    public final Kind kind;
    public final Database database;
    public final String name;
    public final Effect effect;

    Reference(Kind kind, Database database, String name, Effect effect) {
        this.kind = kind;
        this.database = database;
        this.name = name;
        this.effect = effect;
    }

    public static Reference toTable(Database database, String name, Effect effect) {
        return new Reference(Kind.TABLE, database, name, effect);
    }

    /**
     * The tables in their order, and then the routines and what a write triggers.
     *
     * @param database that of a name without a qualifier
     */
    public static List<Reference> in(Tokens sql, Database database, Effect effect) {
        List<Reference> references = new ArrayList<>();
        for (int i : TableReferences.positionsIn(sql)) {
            if (!sql.is(i - 1, "table") || !sql.is(i - 2, "create", "alter", "drop")) {
                references.add(at(sql, i, Kind.TABLE, database, effect));
            }
        }
        List<Reference> triggered = effect == Effect.WRITE ? triggeredBy(sql, references) : Collections.emptyList();
        for (int i = 0; i < sql.size(); i++) {
            if (sql.isCall(i) || sql.isName(i) && (sql.is(i - 1, "call") || sql.is(i - 3, "call"))) {
                references.add(at(sql, i, Kind.ROUTINE, database, effect == Effect.WRITE ? effect : Effect.NONE));
            }
        }
        references.addAll(triggered);
        return references;
    }

    /** Any table of an update or deletion can be its target. */
    private static List<Reference> triggeredBy(Tokens sql, List<Reference> tables) {
        List<Reference> triggered = new ArrayList<>();
        for (Reference table : tables) {
            if (sql.hasCommand("insert", "replace", "merge", "load", "copy")
                    && (triggered.isEmpty() || !sql.is(0, "insert"))) {
                triggered.add(table.as(Kind.INSERTION, table.name));
            }
            if (sql.hasCommand("delete", "replace", "truncate")) {
                triggered.add(table.as(Kind.DELETION, table.name));
            }
            if (sql.hasCommand("update")) {
                triggered.add(table.as(Kind.UPDATE, table.name));
                sql.assignedColumns()
                        .forEach(column -> triggered.add(table.as(Kind.KEY_UPDATE, table.name + "." + column)));
            }
        }
        return triggered;
    }

    /** The view, table or routine to which it belongs. */
    public String subject() {
        return kind == Kind.KEY_UPDATE ? name.substring(0, name.lastIndexOf('.')) : name;
    }

    /** Whether it stands for what a write of a table triggers. */
    boolean isEvent() {
        return kind == Kind.INSERTION || kind == Kind.UPDATE || kind == Kind.DELETION || kind == Kind.KEY_UPDATE;
    }

    /** The same event on a table whose rows this view or partition shares. */
    Reference on(Reference table) {
        return new Reference(kind, table.database, table.name + name.substring(subject().length()), effect);
    }

    Reference as(Kind otherKind, String otherName) {
        return new Reference(otherKind, database, otherName, effect);
    }

    /** On PostgreSQL, a qualifier is a schema of the same database. */
    private static Reference at(Tokens sql, int i, Kind kind, Database database, Effect effect) {
        return new Reference(kind,
                !sql.isPostgres && i > 1 && sql.is(i - 1, ".") ? database.sibling(sql.name(i - 2)) : database,
                sql.name(i), effect);
    }

    /** A write or lock applies to the tables behind the names that it uses. */
    Reference through(Reference outer) {
        return effect == Effect.NONE ? new Reference(kind, database, name, outer.effect) : this;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Reference && kind == ((Reference) other).kind && effect == ((Reference) other).effect
                && database.equals(((Reference) other).database) && name.equals(((Reference) other).name);
    }

    @Override
    public int hashCode() {
        return Objects.hash(kind, database, name, effect);
    }
}
