package io.holdfast.core;

import io.holdfast.api.Mode;

/**
 * The terms of a transaction, fixed when it begins (guarantee G8). Only the caller's decision may change how the later
 * calls are made.
 *
 * @param gid               global transaction id
 * @param createdSequence   the entry it began in
 * @param createdWallMillis wall time of its beginning, for display
 * @param deadlineMillis    as asked for, relative; 0 for none
 * @param deadlineAtMillis  in logical time; 0 for none. It bounds Try and the decision, never phase 2 (guarantee G3)
 */
public record TransactionSpec(String gid, Mode mode, long createdSequence, long createdWallMillis, long deadlineMillis,
        long deadlineAtMillis, CallPolicy policy, SagaOrder order, Attributes attributes) {

    /** These terms with the decision's changes to the calls. */
    TransactionSpec with(Command.CallChanges calls) {
        int retryMillis = calls.retryMillis() == 0 ? policy.retryBaseMillis() : calls.retryMillis();
        CallPolicy changed = new CallPolicy(
                calls.requestTimeoutMillis() == 0 ? policy.requestTimeoutMillis() : calls.requestTimeoutMillis(),
                retryMillis, Math.max(policy.retryCapMillis(), retryMillis),
                calls.retryMillis() == 0 ? policy.ongoingMillis() : calls.retryMillis(), policy.retryLimit());
        return new TransactionSpec(gid, mode, createdSequence, createdWallMillis, deadlineMillis, deadlineAtMillis,
                changed,
                order,
                calls.headers().isEmpty() ? attributes : attributes.withHeaders(calls.headers()));
    }
}
