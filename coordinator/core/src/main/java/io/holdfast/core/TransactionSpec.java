package io.holdfast.core;

import io.holdfast.api.Mode;
import java.util.ArrayList;
import java.util.List;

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
        long deadlineAtMillis, CallPolicy policy, SagaOrder order, Attributes attributes, KindTerms kindTerms) {

    /** The terms of a plain TCC or Saga. */
    public TransactionSpec(String gid, Mode mode, long createdSequence, long createdWallMillis, long deadlineMillis,
            long deadlineAtMillis, CallPolicy policy, SagaOrder order, Attributes attributes) {
        this(gid, mode, createdSequence, createdWallMillis, deadlineMillis, deadlineAtMillis, policy, order, attributes,
                KindTerms.of(mode));
    }

    /** The headers that the client has set for calls to participants. */
    public List<Attributes.Header> callHeaders() {
        if (kindTerms instanceof KindTerms.Plain) {
            return attributes.headers();
        }
        List<Attributes.Header> headers = new ArrayList<>(attributes.headers());
        headers.removeIf(LegacyKinds::isAnnotation);
        return headers;
    }

    /** The wall time before which no branch is called; 0 for none. */
    public long dueWallMillis() {
        if (kindTerms instanceof KindTerms.Delayed delayed) {
            return createdWallMillis + delayed.delayMillis();
        }
        return kindTerms instanceof KindTerms.Message message ? message.dueWallMillis() : 0;
    }

    TransactionSpec with(KindTerms changed) {
        return new TransactionSpec(gid, mode, createdSequence, createdWallMillis, deadlineMillis, deadlineAtMillis,
                policy, order, attributes, changed);
    }

    /** These terms for a transaction that began elsewhere. A deadline that has already expired passes next. */
    TransactionSpec begunEarlier(long ageMillis, long nowMillis) {
        return new TransactionSpec(gid, mode, createdSequence, createdWallMillis - ageMillis, deadlineMillis,
                deadlineAtMillis == 0 ? 0 : Math.max(nowMillis + 1, deadlineAtMillis - ageMillis), policy, order,
                attributes, kindTerms);
    }

    /** These terms with the deadline, if there is one, counted from {@code nowMillis}. */
    TransactionSpec withDeadlineFrom(long nowMillis) {
        return new TransactionSpec(gid, mode, createdSequence, createdWallMillis, deadlineMillis,
                deadlineAtMillis == 0 ? 0 : deadlineAt(deadlineMillis, nowMillis), policy, order, attributes,
                kindTerms);
    }

    /** In logical time; 0 for none. A deadline that overflows never passes. */
    static long deadlineAt(long deadlineMillis, long nowMillis) {
        return deadlineMillis == 0 ? 0 : nowMillis + Math.min(deadlineMillis, Long.MAX_VALUE - nowMillis);
    }

    TransactionSpec withoutDeadline() {
        return new TransactionSpec(gid, mode, createdSequence, createdWallMillis, deadlineMillis, 0, policy, order,
                attributes, kindTerms);
    }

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
                calls.headers().isEmpty() ? attributes : attributes.withHeaders(calls.headers()), kindTerms);
    }
}
