package io.holdfast.router.engine;

/**
 * The state of a transaction, with what reconciliation needs to know beyond it.
 *
 * @param maySkipCalls whether the engine can still end a pending commit without calling every participant
 */
public record Inspection(Finding finding, boolean maySkipCalls) {}
