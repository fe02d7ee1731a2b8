package io.holdfast.agent.handoff;

import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.setting.Waiver;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A state, a Saga action or a phase 2 as the sender of requests. It ends on its own thread, but a client can follow its calls on any other. */
public final class OutboundStep {

    /** Describes the step, so that the receiver can check its use of the Saga fence. */
    public static final String HEADER = "Holdfast-Saga-Step";

    private static final ThreadLocal<@Nullable OutboundStep> CURRENT = new ThreadLocal<>();

    /** Restricts no task. A step may repeat a failed call, so only its result is refused. */
    final Origin origin = new StepOrigin(LocalFence.NO_XID, Submitter.STATE) {
        @Override
        boolean restrictsTasks() {
            return false;
        }

        @Override
        boolean preventCommit(String reason) {
            return true;
        }
    };
    private final @Nullable OutboundStep outer = CURRENT.get();
    private final @Nullable UnaryOperator<String> header;
    private final long id = ThreadLocalRandom.current().nextLong();
    /** The last attempt of each operation that can write, at each address. */
    private final Map<String, WritingCall> calls = new ConcurrentHashMap<>();
    /** Those that another call of the application has followed. That can be their retry, or have another body or receiver. */
    private final Set<WritingCall> replaced = ConcurrentHashMap.newKeySet();
    /** Every attempt. */
    private final Map<WritingCall, Destination> attempts = new ConcurrentHashMap<>();
    /** The origin of its tasks, if they are restricted. */
    private volatile @Nullable Origin restricted;
    private volatile boolean hasEnded;

    /** Passes the step on to its tasks, such as that of a circuit breaker. */
    private class StepOrigin extends Origin {
        StepOrigin(String xid, Submitter submitter) {
            super(xid, submitter);
        }

        @Override
        Optional<OutboundStep> step() {
            return Optional.of(OutboundStep.this);
        }
    }

    private OutboundStep(@Nullable UnaryOperator<String> header) {
        this.header = header;
    }

    /** @param header receives the name of the attempt. It is null for an unchecked step, which only hides an enclosing one */
    public static OutboundStep begin(@Nullable UnaryOperator<String> header) {
        OutboundStep step = new OutboundStep(header);
        CURRENT.set(step);
        return step;
    }

    /** Refuses the writes of its tasks, until the returned code has run. */
    public Runnable restrictTasks(String xid, Submitter submitter) {
        Origin tasks = new StepOrigin(xid, submitter);
        restricted = tasks;
        return ThreadOrigins.current().enterFence(tasks);
    }

    public void end() {
        hasEnded = true;
        attempts.forEach((call, destination) -> Receivers.learn(destination.address, call.reply().report));
        origin.leave();
        CURRENT.set(outer);
    }

    static Optional<OutboundStep> current() {
        OutboundStep own = CURRENT.get();
        return (own != null ? Optional.of(own) : ThreadOrigins.current().submittingStep())
                .filter(step -> step.header != null && step.origin.isActive());
    }

    /** Each failed call begins a new attempt, because the step may repeat any request after it. */
    Optional<String> header() {
        return Optional.ofNullable(header)
                .map(format -> format.apply(id + " " + outcomes().filter(CallOutcome::isFailure).count()));
    }

    /** A load balancer may try another instance after a rejection. After any other failure, that could be another service. */
    void follow(String operation, Object url, WritingCall call) {
        Origin tasks = restricted;
        if (hasEnded && tasks != null) {
            String reason = call.description
                    + " comes from a task that has outlasted its step, so no compensation would undo it."
                    + " Wait for the task, or give the call a state of its own";
            if (tasks.veto(reason)) {
                throw new IllegalStateException(Veto.refuse(reason));
            }
        }
        String key = operation + " " + url;
        calls.forEach((earlierKey, earlier) -> {
            if (earlierKey.equals(key)
                    || earlierKey.startsWith(operation + " ") && earlier.outcome() == CallOutcome.REJECTED) {
                calls.remove(earlierKey, earlier);
                if (!earlier.sharesCallWith(call)) {
                    replaced.add(earlier);
                }
            }
        });
        calls.put(key, call);
        attempts.put(call, new Destination(operation, url));
    }

    /** Those that it has tried, whatever their address and outcome. */
    public Set<String> operations() {
        return destinations(outcome -> true).map(destination -> destination.operation).collect(Collectors.toSet());
    }

    public Stream<String> operationsThatMayHaveEffect() {
        return destinations(CallOutcome::mayHaveEffect).map(destination -> destination.operation);
    }

    /** Those of the requests that have failed, but can have taken effect. */
    public Stream<Destination> destinationsInDoubt() {
        return destinations(CallOutcome::isInDoubt);
    }

    private Stream<Destination> destinations(Predicate<CallOutcome> condition) {
        return attempts.keySet().stream().filter(call -> condition.test(call.outcome())).map(attempts::get);
    }

    /** The {@link StepReport#keys} of all responses. */
    public Stream<String> reportedKeys() {
        return attempts.keySet().stream().flatMap(call -> call.reply().report.keys.stream());
    }

    /**
     * Whether only other services than that at the address have completed the selected requests. Their fences cannot know its outcome.
     *
     * @param expectsReports false if the receivers may lack the agent, so that one without a report can be any service
     */
    public boolean hasBypassed(String address, Predicate<Destination> selection, boolean expectsReports) {
        List<WritingCall> completed = attempts.keySet().stream()
                .filter(call -> !call.outcome().isFailure() && selection.test(attempts.get(call)))
                .collect(Collectors.toList());
        return !completed.isEmpty() && completed.stream().noneMatch(call -> {
            StepReport report = call.reply().report;
            return Objects.requireNonNull(attempts.get(call)).address.equals(address)
                    || (Receivers.identifies(report) ? Receivers.isSameService(address, report) : !expectsReports);
        });
    }

    /** Counts an operation once for each address. */
    public int countWritingCalls() {
        return calls.size();
    }

    public boolean hasWritingCalls() {
        return !calls.isEmpty();
    }

    public boolean hasAcceptedCall() {
        return outcomes().anyMatch(CallOutcome.ACCEPTED::equals);
    }

    /** Whether a service has accepted a request without a {@link StepReport}. */
    public boolean hasUncheckedReceiver() {
        return attempts.keySet().stream().map(WritingCall::reply)
                .anyMatch(reply -> reply.outcome == CallOutcome.ACCEPTED && reply.report.equals(StepReport.NONE));
    }

    /** Whether two accepted requests have reached one row of a fence, which has then skipped the second. */
    public boolean hasSharedKey() {
        Set<String> seen = new HashSet<>();
        return attempts.keySet().stream().map(WritingCall::reply).filter(reply -> reply.outcome == CallOutcome.ACCEPTED)
                .flatMap(reply -> reply.report.knownKeys()).anyMatch(key -> !seen.add(key));
    }

    public boolean hasDeclinedCall() {
        return outcomes().anyMatch(CallOutcome.DECLINED::equals);
    }

    private Stream<CallOutcome> outcomes() {
        return attempts.keySet().stream().map(WritingCall::outcome);
    }

    /** For a result that is final. Names a call whose effect is missing or unknown. */
    public Optional<String> objectionToSuccess() {
        for (WritingCall call : calls.values()) {
            CallOutcome outcome = call.outcome();
            boolean isRejected = !outcome.mayHaveEffect();
            Waiver waiver = isRejected ? Waiver.REJECTED_CALLS : Waiver.LOCAL_ROLLBACKS;
            if (outcome != CallOutcome.ACCEPTED && outcome != CallOutcome.DECLINED && !waiver.isSet()
                    && !Waiver.LOCAL_ROLLBACKS.isSet()) {
                return Optional.of("its result could count as final, although " + call.description
                        + (isRejected
                                ? " was rejected outside a Saga fence, so an earlier attempt can be in effect"
                                : " has failed, was redirected or has no response")
                        + ". Check its status, and let a failure propagate. If that call is optional, list its host in "
                        + Waiver.UNMANAGED_HOSTS.property() + ", or set " + waiver.property());
            }
        }
        return replaced.stream().filter(call -> call.outcome().isFailure())
                .filter(call -> !Waiver.REPEATED_CALLS.isSet() && !Waiver.LOCAL_ROLLBACKS.isSet()
                        && (call.outcome().mayHaveEffect() || !Waiver.REJECTED_CALLS.isSet()))
                .findAny()
                .map(call -> "its result could count as final, although " + call.description
                        + " has failed, and a later call need not be its retry. Let the failure propagate, so that the whole step is repeated."
                        + " If it repeats each failed call itself, set " + Waiver.REPEATED_CALLS.property());
    }
}
