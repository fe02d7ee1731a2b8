package io.holdfast.agent.connection;

import io.holdfast.agent.connection.StepDeclaration.Access;
import io.holdfast.agent.connection.StepDeclaration.Site;
import io.holdfast.agent.handoff.OutboundStep;
import io.holdfast.agent.handoff.StepReport;
import io.holdfast.agent.hook.Call;
import io.holdfast.agent.setting.Waiver;
import java.util.HashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What the {@link StepCalls} and requests of one attempt have done, and whether its result contradicts that. Confined to its thread. */
final class StepOutcome {

    private final StepDeclaration declared;
    private final StepKeys keys;
    private final OutboundStep outbound;
    /** Those whose fence it has called. */
    private final Set<String> databases = new HashSet<>();
    private final Set<String> completed = new HashSet<>();
    /** The keys that it has run with success. */
    private final Set<String> inEffect = new HashSet<>();
    private final Set<String> compensated = new HashSet<>();
    /** For its {@link StepReport}, like the next. */
    private final Set<String> reportedFences = new HashSet<>();
    private final Set<String> reportedKeys = new HashSet<>();
    /** The calls that have thrown, and have not been repeated with success. */
    private final Set<String> failed = new HashSet<>();
    /** Whether the last call has been declined. */
    private boolean isDeclined;
    private boolean hasRequiredDecline;

    StepOutcome(StepDeclaration declared, StepKeys keys, OutboundStep outbound) {
        this.declared = declared;
        this.keys = keys;
        this.outbound = outbound;
    }

    /** Returns false if it has already called the fence of that database. */
    boolean addDatabase(String database) {
        return databases.add(database);
    }

    boolean hasCompleted(Call call, String key) {
        return completed.contains(identity(call, key));
    }

    /** For a call of the fence that has ended. Its names are known once it has reached its database. */
    void record(Call call, String key, Optional<FenceCall> names) {
        String identity = identity(call, key);
        names.ifPresent(named -> reportedFences.add(named.fence));
        if (call.failure() != null) {
            failed.add(identity);
            return;
        }
        failed.remove(identity);
        completed.add(identity);
        isDeclined = Objects.equals(call.result(), false);
        hasRequiredDecline |= isDeclined && !Waiver.OPTIONAL_STEPS.lists((String) call.argument(1));
        if (!call.name().equals("run")) {
            compensated.add(key);
        } else if (!isDeclined) {
            inEffect.add(key);
            keys.ownEffects().addKey(key);
            names.ifPresent(named -> keys.ownEffects().addOwnDigest(named.key));
        }
        names.filter(named -> !isDeclined).ifPresent(named -> reportedKeys.add(named.key));
    }

    private static String identity(Call call, String key) {
        return call.name() + " " + key;
    }

    /** For a method that has returned. Names the mistake, if that result contradicts its calls of the fence. */
    Optional<String> objectionTo(@Nullable Object result) {
        // The caller of a service can take false for a decline, and continue with a fallback.
        if (Objects.equals(result, false) && declared.site == Site.LOCAL
                && (declared.access != Access.FINAL_WRITE || declared.compensation != null)) {
            return Optional.empty();
        }
        if (!failed.isEmpty()) {
            return Optional.of("it has caught an exception of the Saga fence. Let that propagate");
        }
        boolean canSucceed = result == null || result.equals(true)
                || !result.equals(false) && declared.access != Access.UNCHECKED && !declared.isFailure.test(result);
        // A service reports its decline, so that the result of its caller is checked instead.
        boolean decides = canSucceed && declared.site == Site.LOCAL;
        if (hasRequiredDecline && (!inEffect.isEmpty() && !isDeclined || decides)) {
            return Optional.of(ignoredDecline("it"));
        }
        if (decides && outbound.hasDeclinedCall() && !Waiver.OPTIONAL_STEPS.lists(declared.name)) {
            return Optional.of(ignoredDecline(declared.name));
        }
        // No compensation follows, so this counts as a failure without effects.
        boolean isFinalFailure = !canSucceed && declared.access == Access.FINAL_WRITE;
        boolean reportsDecline = declared.site == Site.REMOTE
                ? Objects.equals(result, false)
                : declared.needsFence() && (isFinalFailure || DeclineResults.contradicts(declared.name, result,
                        hasEffect(), hasDecline()));
        if (hasEffect() && (hasDecline() || reportsDecline)) {
            return Optional.of("it declines, but one of its steps or requests would stay in effect."
                    + " Do all its work in one call of the Saga fence, or throw for a compensation");
        }
        if (completed.isEmpty() && declared.needsFence() && declared.site == Site.LOCAL
                && !(declared.hasRemoteFence() && outbound.hasWritingCalls())) {
            return Optional.of(
                    "it has returned without calling the Saga fence, so its result can ignore an earlier or a late attempt."
                            + " Decide within the fence. If it calls a service that has the fence, always send that request, and list "
                            + declared.name + " in " + Waiver.REMOTE_FENCE.property());
        }
        Optional<String> failedCall = declared.access != Access.READ && (canSucceed || declared.site == Site.REMOTE
                || isFinalFailure && (declared.needsFence() || outbound.destinationsInDoubt().findAny().isPresent()))
                        ? outbound.objectionToSuccess()
                        : Optional.empty();
        if (failedCall.isPresent()) {
            return failedCall;
        }
        if (declared.checksEffects() && !Waiver.REPEATED_CALLS.isSet() && outbound.hasSharedKey()) {
            return Optional.of(
                    "two of its requests have reached one Saga fence with the same key, so the second has been skipped."
                            + " Give each request that reaches that service, even through another, a state or action of its own");
        }
        Optional<String> unchecked = objectionToReceiver();
        // The retry after a refusal would repeat that request without limit, so StepCalls raises an incident instead.
        return unchecked.isPresent() ? unchecked.filter(mistake -> !declared.isRetried()) : objectionToOmission();
    }

    Optional<String> objectionToReceiver() {
        if (!declared.checksEffects() || !outbound.hasUncheckedReceiver()) {
            return Optional.empty();
        }
        return Optional.of("a response lacks the header " + StepReport.HEADER
                + ", so nothing has checked the fence of its service."
                + " Add the agent to that service, and let proxies pass the header. If it has a fence of its own, list "
                + declared.name + " in " + declared.fenceWaiver().property());
    }

    Optional<String> objectionToOmission() {
        Compensation compensation = declared.compensation;
        return compensation == null
                ? objectionToRetry()
                : keys.effectsUndoneBy(compensation).objectionToCompensation(declared, compensation.step, compensated,
                        databases, outbound, allReportedKeys());
    }

    private Optional<String> objectionToRetry() {
        Optional<String> route = objectionToRoute();
        return route.isPresent() ? route : keys.ownEffects().objectionToRetry(declared, inEffect, outbound);
    }

    private Optional<String> objectionToRoute() {
        return keys.ownEffects().objectionToRoute(declared, !completed.isEmpty(), outbound, allReportedKeys());
    }

    /** @param application the digest of the application id, or empty */
    StepReport report(boolean isFinalDecline, String application) {
        return new StepReport(isFinalDecline, application, reportedFences, allReportedKeys());
    }

    private Set<String> allReportedKeys() {
        Set<String> all = new HashSet<>(reportedKeys);
        outbound.reportedKeys().forEach(all::add);
        return all;
    }

    private static String ignoredDecline(String listed) {
        return "the Saga fence has declined its step, but the Saga could succeed. Throw, or return false or a string that leads to a Fail state."
                + " If the step is optional or has a fallback, list " + listed + " in "
                + Waiver.OPTIONAL_STEPS.property();
    }

    private boolean hasDecline() {
        return isDeclined || outbound.hasDeclinedCall();
    }

    boolean hasEffect() {
        return !inEffect.isEmpty() || declared.access != Access.READ && outbound.hasAcceptedCall();
    }

    /** Whether it has declined, and none of its finished calls can be in effect. */
    boolean isOnlyDecline() {
        return hasDecline() && !hasEffect() && failed.isEmpty() && !outbound.objectionToSuccess().isPresent()
                && !objectionToRoute().isPresent();
    }

    /** Whether it must be idempotent, but has neither called the fence nor left that to another service. */
    boolean hasSkippedFence() {
        return declared.needsFence() && declared.access != Access.PHASE_TWO && isEmpty();
    }

    /** Whether it has neither completed a call of the fence nor sent a writing request. */
    boolean isEmpty() {
        return completed.isEmpty() && !outbound.hasWritingCalls();
    }
}
