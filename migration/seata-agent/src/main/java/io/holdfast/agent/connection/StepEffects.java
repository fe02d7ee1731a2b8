package io.holdfast.agent.connection;

import io.holdfast.agent.connection.StepDeclaration.Site;
import io.holdfast.agent.handoff.Destination;
import io.holdfast.agent.handoff.OutboundStep;
import io.holdfast.agent.handoff.StepReport;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What the attempts of one step in this process may have left in effect. Its retry and its compensation must reach all of it. Thread-safe. */
final class StepEffects {

    /** Of each set. Phase 2 is retried without limit, and each attempt can use another path or key. Only the first ones are compared. */
    static final int CAPACITY = 1_000;

    /** Those that it has run itself, each after its database. */
    private final Set<String> ownKeys = ConcurrentHashMap.newKeySet();
    /** The same, as a {@link StepReport} names them. */
    private final Set<String> ownDigests = ConcurrentHashMap.newKeySet();
    private final Set<String> reportedKeys = ConcurrentHashMap.newKeySet();
    private final Set<String> operations = ConcurrentHashMap.newKeySet();
    private final Set<Destination> inDoubt = ConcurrentHashMap.newKeySet();
    /** What the last successful request of its compensation has reported. That can overtake a slow request of the step. */
    private volatile @Nullable Set<String> compensatedKeys;

    void addKey(String key) {
        add(ownKeys, key);
    }

    void addOwnDigest(String digest) {
        add(ownDigests, digest);
    }

    void addCalls(OutboundStep attempt) {
        attempt.reportedKeys().forEach(key -> add(reportedKeys, key));
        attempt.operationsThatMayHaveEffect().forEach(operation -> add(operations, operation));
        attempt.destinationsInDoubt().forEach(destination -> add(inDoubt, destination));
    }

    private static <T> void add(Set<T> set, T element) {
        if (set.size() < CAPACITY) {
            set.add(element);
        }
    }

    /** @param keys those that the attempt has run itself, with success */
    Optional<String> objectionToRetry(StepDeclaration declared, Set<String> keys, OutboundStep attempt) {
        // A service can receive several requests of one attempt, and leaves the comparison to their sender.
        if (declared.site == Site.LOCAL && declared.checksEffects()) {
            boolean omitsRequest = declared.hasRemoteFence() && !attempt.operations().containsAll(operations);
            // The fence of a phase 2 can skip its method.
            boolean expectsKeys = declared.needsFence() || attempt.hasWritingCalls();
            if (omitsRequest || expectsKeys && !(keys.containsAll(ownKeys) && coversReportedKeys(attempt))) {
                return Optional
                        .of("it has not repeated a request or a key of its earlier attempt, which can be in effect."
                                + " Do the same in each attempt, and give a fallback a state of its own");
            }
        }
        return inDoubt.stream()
                .filter(earlier -> declared.checksEffects() && attempt.hasBypassed(earlier.address,
                        later -> later.operation.equals(earlier.operation), declared.hasRemoteFence()))
                .findFirst().map(earlier -> describeBypass(declared, earlier));
    }

    /**
     * For a request of the step, whose sender has no report of an attempt that has timed out.
     *
     * @param reported the keys of its own {@link StepReport}
     */
    Optional<String> objectionToRoute(StepDeclaration declared, boolean hasCalledFence, OutboundStep attempt,
            Set<String> reported) {
        return declared.site == Site.REMOTE && declared.needsFence()
                && (hasCalledFence && !StepReport.covers(reported, reportedKeys)
                        || attempt.hasWritingCalls() && !StepReport.covers(reported, ownDigests))
                                ? Optional.of(
                                        "an earlier request has taken effect elsewhere: in its own fence, or in that of"
                                                + " another service. Choose between them only by the inputs of the step, and send one request per state and service")
                                : Optional.empty();
    }

    /**
     * @param keys those that the compensation has passed to a fence itself
     * @param databases those of these fences
     * @param reported the keys of its own {@link StepReport}
     */
    Optional<String> objectionToCompensation(StepDeclaration declared, String step, Set<String> keys,
            Set<String> databases, OutboundStep attempt, Set<String> reported) {
        if (omitsOwnKey(declared, keys, databases) || (declared.site == Site.LOCAL
                ? omitsRequest(declared, attempt)
                : declared.needsFence() && !StepReport.covers(reported, reportedKeys))) {
            return Optional.of("it has not passed the sagaId and each step of " + step
                    + " to the Saga fence of its database or service, which has thus not undone that work");
        }
        compensatedKeys = reported;
        boolean isOnlyLocal = !keys.isEmpty() && !attempt.hasWritingCalls();
        return inDoubt.stream()
                .filter(earlier -> declared.checksEffects()
                        && (isOnlyLocal
                                || attempt.hasBypassed(earlier.address, later -> true, declared.hasRemoteFence())))
                .findFirst().map(earlier -> describeBypass(declared, earlier));
    }

    /** For a request of the step that has ended. */
    Optional<String> objectionToEarlierCompensation(StepDeclaration declared) {
        Set<String> compensated = compensatedKeys;
        return declared.site == Site.REMOTE && declared.needsFence() && compensated != null
                && !StepReport.covers(compensated, reportedKeys)
                        ? Optional.of("its compensation has overtaken it, and has not undone one of its requests."
                                + " Always send the compensation of each request")
                        : Optional.empty();
    }

    private boolean omitsOwnKey(StepDeclaration declared, Set<String> keys, Set<String> databases) {
        return ownKeys.stream().filter(key -> !keys.contains(key))
                .anyMatch(key -> declared.site == Site.LOCAL
                        ? declared.needsFence() || !keys.isEmpty()
                        : declared.needsFence() && databases.stream().anyMatch(key::startsWith));
    }

    /** Each request of the state has reached a fence of its own. */
    private boolean omitsRequest(StepDeclaration declared, OutboundStep attempt) {
        return declared.hasRemoteFence() && attempt.countWritingCalls() < operations.size()
                || declared.needsFence() && !coversReportedKeys(attempt);
    }

    private boolean coversReportedKeys(OutboundStep attempt) {
        return StepReport.covers(attempt.reportedKeys().collect(Collectors.toSet()), reportedKeys);
    }

    private static String describeBypass(StepDeclaration declared, Destination earlier) {
        return "an earlier request to " + earlier.address
                + " can be in effect, and no receiver is known to share its fence."
                + " Send it to that service again, and give a fallback a state of its own."
                + " If all receivers share a fence of your own, list " + declared.name + " in "
                + declared.fenceWaiver().property();
    }
}
