package io.holdfast.fence.internal;

import io.holdfast.fence.Fence;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** Something that keeps its rows in a table of a database. Its subclasses implement {@link Fence} or {@link IntentRows}. */
public abstract class InDatabase<R extends OwnTable> {

    public final FenceDatabase<R> database;
    private volatile @Nullable String id;

    public InDatabase(FenceDatabase<R> database) {
        this.database = database;
    }

    /** The id of the table. It is read once: later callers may be in a transaction that holds the last connection of the pool. */
    public final String id() throws SQLException {
        String known = id;
        if (known == null) {
            known = database.id();
            id = known;
        }
        return known;
    }

    /** Deletes old rows. Returns how many. */
    public final int clean() throws Exception {
        return database.clean();
    }
}
