package io.holdfast.admin.search;

import io.holdfast.admin.diagnosis.OwedCall;
import io.holdfast.admin.notice.Notice;
import io.holdfast.admin.notice.Notices;
import io.holdfast.admin.overview.CauseKey;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator.PendingCall;
import io.holdfast.engine.dispatch.Address;
import io.holdfast.engine.operations.Bounds;
import java.util.List;
import java.util.Set;

/**
 * The conditions on pending calls that searches and batch commands share. An empty value matches all.
 *
 * @param target        a participant to which a call is pending, in lower case
 * @param errorContains part of the last error of a branch or call
 * @param cause         the id of a cause in the overview
 */
public record CallFilter(String target, String errorContains, String cause) {

    public static final CallFilter NONE = new CallFilter("", "", "");

    static final int MAX_CHARS = 256;
    /** Keeps a message short. */
    private static final int MAX_SUGGESTIONS = 5;

    /** @param prefix precedes the name of a field in an error */
    public static CallFilter parse(String prefix, String target, String errorContains, String cause) {
        CauseKey.checkId(prefix + "cause", cause);
        Bounds.text(prefix + "errorContains", errorContains, 0, MAX_CHARS);
        return new CallFilter(TargetFilter.normalize(prefix + "target", target), errorContains, cause);
    }

    public boolean isEmpty() {
        return equals(NONE);
    }

    public boolean matches(Transaction transaction, List<PendingCall> calls) {
        return matchesTarget(transaction)
                && (errorContains.isEmpty() || OwedCall.hasError(transaction, calls, errorContains))
                && CauseKey.matches(cause, transaction, calls);
    }

    public boolean matchesTarget(Transaction transaction) {
        return target.isEmpty() || OwedCall.urls(transaction).anyMatch(url -> TargetFilter.matches(target, url));
    }

    /** Adds the targets of pending calls that {@link #target} names only in part. */
    public void suggestTargets(Transaction transaction, Set<String> suggestions) {
        if (!target.isEmpty()) {
            OwedCall.urls(transaction).filter(url -> TargetFilter.isIncomplete(target, url)).map(Address::authority)
                    .limit(MAX_SUGGESTIONS - suggestions.size()).forEach(suggestions::add);
        }
    }

    /**
     * Explains what these conditions can miss.
     *
     * @param namesParticipant whether another condition names a participant
     */
    public void describeLimits(boolean namesParticipant, boolean foundNothing, Notices notices) {
        if (cause.isEmpty()) {
            notices.addIf(!errorContains.isEmpty(), Notice.Type.ERRORS_NOT_RETAINED);
            notices.addIf(foundNothing && !errorContains.isEmpty(), Notice.Type.ERROR_SPELLING);
            notices.addIf(foundNothing && (namesParticipant || !target.isEmpty()), Notice.Type.ADDRESS_SPELLING);
        } else {
            notices.addIf(foundNothing, Notice.Type.CAUSE_EMPTY);
            notices.add(Notice.Type.CAUSE_CHANGES);
        }
    }
}
