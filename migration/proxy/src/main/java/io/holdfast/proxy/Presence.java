package io.holdfast.proxy;

/** Whether an engine has a transaction. */
enum Presence {
    PRESENT, ABSENT, UNKNOWN
}
