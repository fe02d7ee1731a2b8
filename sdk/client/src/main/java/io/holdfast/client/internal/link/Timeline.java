package io.holdfast.client.internal.link;

/**
 * When a transaction began and was decided, in milliseconds since 1970 by the clock of the coordinator.
 *
 * @param decidedMillis 0 while it is undecided
 */
public record Timeline(long beganMillis, long decidedMillis) {}
