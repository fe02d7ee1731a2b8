package io.holdfast.engine;

import io.holdfast.core.Entry;
import java.util.List;

/** What the log agent passes to the core agent, in the order of the log. */
sealed interface FromLog {

    /**
     * A durable entry, with the callers that wait for its replies.
     *
     * @param pending the commands of an own entry; empty for entries of other nodes
     * @param own     whether this node proposed it during its present leadership
     * @param bytes   size of the entry in the log
     */
    record Batch(Entry entry, List<Pending> pending, boolean own, int bytes) implements FromLog {}

    /** This node leads from here on; {@code leadership} numbers its leaderships. */
    record Leads(long leadership) implements FromLog {}

    /** This node no longer leads. */
    record Follows() implements FromLog {}
}
