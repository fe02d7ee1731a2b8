package io.holdfast.store;

import io.holdfast.api.State;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** The column families of the database. Their names are stored. */
enum Family {
    /** The header of the last snapshot, the store id, and the expiry position of each outcome. */
    META("default"),
    /** Position in the order of creation to unfinished transaction. */
    LIVE("live"),
    /** Gid, branch index and kind to payload. */
    BODIES("bodies"),
    /** Gid, and business key where there is one, to the place of a finished transaction. */
    GIDS("gids"),
    /** Position of its first transaction in the order of finishing to a chunk. */
    CONFIRMED("archive-confirmed"),
    /** As {@link #CONFIRMED}. */
    CANCELLED("archive-cancelled"),
    /** As {@link #CONFIRMED}. */
    SETTLED_BY_HAND("archive-settled-by-hand");

    /** One family per outcome: each only grows at its end, so files never overlap and are never merged. */
    static final List<Family> OUTCOMES = List.of(CONFIRMED, CANCELLED, SETTLED_BY_HAND);

    private final String storedName;

    Family(String storedName) {
        this.storedName = storedName;
    }

    String storedName() {
        return storedName;
    }

    byte[] storedNameBytes() {
        return storedName.getBytes(StandardCharsets.UTF_8);
    }

    /**
     * The family of an outcome.
     *
     * @throws IllegalArgumentException if the state is no outcome
     */
    static Family of(State outcome) {
        return switch (outcome) {
            case CONFIRMED -> CONFIRMED;
            case CANCELLED -> CANCELLED;
            case SETTLED_BY_HAND -> SETTLED_BY_HAND;
            case TRYING, CONFIRMING, CANCELLING, RUNNING, COMPENSATING ->
                throw new IllegalArgumentException("state " + outcome + " is not a final state");
        };
    }

    /**
     * Whether only snapshots make this family durable. A snapshot is written in parts, and RocksDB must not flush some
     * of them before the last one is written. The memory of the family is therefore bounded only by the size of a
     * snapshot.
     */
    boolean isOfSnapshots() {
        return switch (this) {
            case META, LIVE, BODIES -> true;
            case GIDS, CONFIRMED, CANCELLED, SETTLED_BY_HAND -> false;
        };
    }

    /** The number before a place in {@link #GIDS}; it never changes. */
    int outcomeNumber() {
        return OUTCOMES.indexOf(this);
    }
}
