package io.holdfast.agent.sql;

import java.util.ArrayList;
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
        /** Stands for the tables of a definition that is hidden or builds its SQL. */
        UNKNOWN_TABLES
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
     * The tables in their order, and then the routines.
     *
     * @param database that of a name without a qualifier
     */
    public static List<Reference> in(Tokens sql, Database database, Effect effect) {
        List<Reference> references = new ArrayList<>();
        for (int i : TableReferences.positionsIn(sql)) {
            references.add(at(sql, i, Kind.TABLE, database, effect));
        }
        for (int i = 0; i < sql.size(); i++) {
            if (sql.isCall(i) || sql.isName(i) && (sql.is(i - 1, "call") || sql.is(i - 3, "call"))) {
                references.add(at(sql, i, Kind.ROUTINE, database, effect == Effect.WRITE ? effect : Effect.NONE));
            }
        }
        return references;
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
