package io.holdfast.core;

import java.util.List;

/**
 * The row locks at one moment.
 *
 * @param transactions the oldest transactions that hold or wait for locks, oldest first
 * @param total        the number of all such transactions
 */
public record LockSummary(List<Transaction> transactions, int total, int lockedRows, int waitingRequests) {}
