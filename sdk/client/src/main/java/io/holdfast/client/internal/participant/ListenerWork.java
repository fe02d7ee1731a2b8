package io.holdfast.client.internal.participant;

/** What the Saga of an after-commit listener has to wait for. */
public enum ListenerWork {
    /** The thread runs no listener, or one to which the rules of any caller apply. */
    NONE,
    /** The listener is in a transactional method whose end commits nothing. */
    COMMITTED,
    /** The listener's writes commit later, and the Saga must run if and only if they do. */
    UNCOMMITTED,
    /** The listener's writes commit later, in a database that cannot hold a marker. */
    UNCOMMITTED_ELSEWHERE
}
