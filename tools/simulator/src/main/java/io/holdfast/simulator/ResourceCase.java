package io.holdfast.simulator;

/** Situations of row locks and resources that a run counts, because a check proves nothing unless they occur. */
public enum ResourceCase {
    /** A branch gets its locks without waiting. */
    GRANTED_AT_ONCE,
    /** A branch gets its locks after waiting. */
    GRANTED_AFTER_WAIT,
    /** A request waits behind another one. */
    QUEUED_BEHIND,
    /** A request waits for a row that is held under another name of its database. */
    WAITS_FOR_ALIAS,
    /** A transaction gets a row again while others wait for it. */
    HOLDER_PASSES_QUEUE,
    /** A request is dropped at the end of its wait. */
    WAIT_EXPIRED,
    /** A request may not wait. */
    REFUSED_BUSY,
    /** A request is refused because the holder is rolling back. */
    REFUSED_ROLLBACK,
    /** A request is refused because it would close a cycle. */
    REFUSED_DEADLOCK,
    /** The log contains a registration again. */
    REPEATED_ENLIST,
    /** A deadline decides a transaction that holds locks. */
    DEADLINE_WITH_LOCKS,
    /** A process takes over the log while locks are held. */
    TAKEOVER_WITH_LOCKS,
    /** A process takes over the log while requests wait. */
    TAKEOVER_WITH_QUEUE,
    /** A branch is undone. */
    UNDONE,
    /** A branch is undone after a newer one that wrote the same row. */
    UNDONE_IN_ORDER,
    /** A foreign write blocks a rollback. */
    ROLLBACK_BLOCKED,
    /** An operator retries a blocked transaction. */
    BLOCKED_RETRIED,
    /** An operator settles a blocked transaction. */
    BLOCKED_SETTLED,
    /** A call carries a payload that a report has replaced. */
    REPLACED_PAYLOAD_SENT,
    /** A call leaves after an earlier one has arrived. */
    REPEATED_CALL,
    /** A state machine changes its direction. */
    DIRECTION_CHANGED
}
