package io.holdfast.core;

import io.holdfast.core.lock.RowLocks;

/**
 * The part of a branch that a connected resource manager completes.
 *
 * @param id        the name of an action, or the address of a database without its credentials
 * @param locks     the rows that the branch holds; {@link RowLocks#NONE} once it has released them
 * @param hasFailed whether the resource manager has reported that phase 1 failed, or has not found its result. It may have taken effect all the same
 */
public record Resource(ResourceType type, String id, ResourceClient client, RowLocks locks, boolean hasFailed) {

    /** The first rules version with resources and row locks. */
    public static final int SINCE_VERSION = 8;

    Resource released() {
        return new Resource(type, id, client, RowLocks.NONE, hasFailed);
    }

    Resource failed() {
        return new Resource(type, id, client, locks, true);
    }

    /** Whether a participant may report that it cannot complete phase 2 without an operator. */
    public boolean canBlock() {
        return type == ResourceType.AT || type == ResourceType.XA;
    }

    long estimatedBytes() {
        return 200L + id.length() + client.application().length() + locks.estimatedBytes();
    }
}
