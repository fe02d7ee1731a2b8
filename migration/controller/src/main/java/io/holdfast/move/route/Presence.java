package io.holdfast.move.route;

/** Whether an engine has a transaction. */
enum Presence {
    PRESENT, ABSENT, UNKNOWN
}
