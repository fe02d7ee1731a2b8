package io.holdfast.client.internal.link;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * A transaction to begin.
 *
 * @param isSaga   a Saga, which runs at once; else a TCC
 * @param deadline bounds Trys and decision, or the actions of a Saga; zero for none
 * @param labels   for people and their tools
 * @param branches with a Saga: all of them
 * @param limit    how long to wait for the answer
 * @param parentGid the enclosing transaction; empty for none
 * @param callTimeout the timeout of each call that the coordinator makes
 * @param isFirstAttempt whether the gid was generated for this request, so that the coordinator cannot know it
 * @param delay    of a message: the time until its receivers are called
 */
public record NewTransaction(String gid, boolean isSaga, Duration deadline, Map<String, String> labels,
        List<NewBranch> branches, Duration limit, TraceContext trace, String parentGid, Duration callTimeout,
        boolean isFirstAttempt, Duration delay) {
    public NewTransaction {
        labels = Map.copyOf(labels);
        branches = List.copyOf(branches);
    }

    public NewTransaction(String gid, boolean isSaga, Duration deadline, Map<String, String> labels,
            List<NewBranch> branches, Duration limit) {
        this(gid, isSaga, deadline, labels, branches, limit, TraceContext.NONE, "", Link.DEFAULT_CALL_TIMEOUT, false,
                Duration.ZERO);
    }

    public NewTransaction traced(TraceContext context, String parent) {
        return context.isEmpty() && parent.isEmpty()
                ? this
                : new NewTransaction(gid, isSaga, deadline, labels, branches, limit, context, parent, callTimeout,
                        isFirstAttempt, delay);
    }

    public NewTransaction withCallTimeout(Duration timeout) {
        return new NewTransaction(gid, isSaga, deadline, labels, branches, limit, trace, parentGid, timeout,
                isFirstAttempt, delay);
    }

    public NewTransaction withFirstAttempt(boolean isFirst) {
        return new NewTransaction(gid, isSaga, deadline, labels, branches, limit, trace, parentGid, callTimeout,
                isFirst, delay);
    }

    public NewTransaction withDelay(Duration time) {
        return new NewTransaction(gid, isSaga, deadline, labels, branches, limit, trace, parentGid, callTimeout,
                isFirstAttempt, time);
    }

    public boolean endsWithListener() {
        return !branches.isEmpty() && branches.get(branches.size() - 1).role() == NewBranch.Role.AFTER_SUCCESS;
    }
}
