package io.holdfast.client.internal.transaction;

import io.holdfast.api.CancelledException;
import io.holdfast.api.OngoingException;
import io.holdfast.api.Operation;
import io.holdfast.api.RejectedException;
import io.holdfast.client.internal.contract.Contract;
import io.holdfast.client.internal.link.Answer;
import io.holdfast.client.internal.link.BranchRequest;
import io.holdfast.client.internal.link.HttpCalls;
import io.holdfast.client.internal.link.Link;
import io.holdfast.client.internal.link.NewBranch;
import io.holdfast.client.internal.link.NoAnswerException;
import io.holdfast.client.internal.link.RefusedException;
import io.holdfast.client.internal.link.TraceContext;
import io.holdfast.client.internal.participant.Offer;
import io.holdfast.client.internal.payload.Arguments;
import io.holdfast.client.internal.payload.Payloads;
import io.holdfast.client.internal.settings.BranchTimeouts;
import io.holdfast.client.internal.trace.TraceLocation;
import io.holdfast.client.internal.trace.TraceScope;
import io.holdfast.fence.FenceResult;
import io.holdfast.fence.Passage;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The Try of one branch, called until it has an answer, in this process or in the service that does the branch. */
public final class TryCall {

    private static final Logger LOG = LoggerFactory.getLogger(TryCall.class);
    private static final Duration ONGOING = Duration.ofSeconds(2);

    private final ClientContext client;
    private final String gid;
    private final Planned planned;
    private final OpenTransaction caller;

    /** A branch that is registered and not tried yet. */
    public record Planned(Contract contract, NewBranch branch, @Nullable Object input) {}

    /**
     * What a Try has returned.
     *
     * @param kept the same for its Confirm; null if Try returns nothing
     */
    record Held(@Nullable Object value, byte @Nullable [] kept) {

        static final Held NOTHING = new Held(null, null);
    }

    TryCall(ClientContext client, OpenTransaction caller, Planned planned) {
        this.client = client;
        this.gid = caller.gid();
        this.planned = planned;
        this.caller = caller;
    }

    Held run(TraceLocation transaction) throws Exception {
        TraceScope trace = client.tracing().tryCall(planned.contract().name(), planned.branch().branchId(),
                transaction);
        try {
            return untilAnswered(trace.location().context());
        } catch (Throwable e) {
            trace.threw(e);
            throw e;
        } finally {
            trace.close();
        }
    }

    private Held untilAnswered(TraceContext trace) throws Exception {
        NewBranch branch = planned.branch();
        Duration configured = client.settings().timeouts().of(planned.contract());
        while (true) {
            Duration timeout = shorter(configured, caller.remaining());
            if (timeout.isZero()) {
                throw new CancelledException(gid, "the deadline expired before the Try of branch "
                        + branch.branchId() + " was called", null);
            }
            BranchRequest request = new BranchRequest(gid, branch.branchId(), Operation.TRY,
                    branch.address(Operation.TRY), branch.payload(), timeout, trace);
            long beganNanos = System.nanoTime();
            try {
                Offer offer = client.participants().offer(planned.contract());
                return offer == null ? elsewhere(request) : here(request, offer);
            } catch (OngoingException e) {
                Duration askAgain = e.askAgain();
                pause(shorter(askAgain == null ? ONGOING : askAgain, caller.remaining()));
            } catch (CancelledException e) {
                String limit = exceededLimit(request, configured, beganNanos);
                throw limit == null ? e : withLimit(e, request, limit);
            } catch (Exception e) {
                // The exception of a local Try reaches the caller unchanged. In the caller's transaction, it has no timeout of its own.
                String limit = exceededLimit(request, configured, beganNanos);
                if (limit != null && client.surroundings().localTransaction() == null) {
                    LOG.warn("The Try of branch {} in transaction {} failed after it exceeded {}", branch.branchId(),
                            gid, limit);
                }
                throw e;
            }
        }
    }

    /**
     * Names the limit that a failed Try has exceeded, and how to raise it; null for none. Drivers and transports report a timeout in many
     * ways, so the elapsed time identifies it.
     */
    private @Nullable String exceededLimit(BranchRequest request, Duration configured, long beganNanos) {
        Duration elapsed = Duration.ofNanos(System.nanoTime() - beganNanos);
        boolean isRelayed = client.participants().offer(planned.contract()) == null
                && !HttpCalls.isUrl(request.address());
        Duration limit = isRelayed ? shorter(request.timeout(), Link.MAX_RELAY_TIMEOUT) : request.timeout();
        if (elapsed.toMillis() < limit.toMillis()) {
            return null;
        }
        String advice;
        if (isRelayed && limit.equals(Link.MAX_RELAY_TIMEOUT)) {
            advice = "the coordinator's limit of " + limit.toSeconds() + " s for a Try in another service. Throw"
                    + " OngoingException until the work is complete";
        } else if (limit.equals(configured)) {
            advice = "its timeout of " + limit.toMillis() + " ms. To allow more time, set "
                    + BranchTimeouts.key(planned.contract().name()) + " in the service that calls the branch method";
        } else {
            advice = "the deadline of the transaction. To allow more time, raise holdfast.deadline, or the deadline"
                    + " that the transaction declares";
        }
        if (client.surroundings().localTransaction() != null) {
            advice += ". More time does not help if it waits for a row or a connection that the caller's transaction holds";
        }
        return advice;
    }

    private CancelledException withLimit(CancelledException failure, BranchRequest request, String limit) {
        // The coordinator only relays the call, so it is rarely the cause.
        String problem = failure.getCause() instanceof NoAnswerException ? noResponseTo(request) : failure.getMessage();
        return new CancelledException(gid, problem + ". The Try exceeded " + limit, failure.getCause());
    }

    private static String noResponseTo(BranchRequest request) {
        return "no response to the Try of branch " + request.branchId();
    }

    private static Duration shorter(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }

    private void pause(Duration time) {
        try {
            client.surroundings().beforeWaiting();
            client.link().pause(time);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CancelledException(gid, "interrupted while waiting for a Try to complete", e);
        }
    }

    private Held here(BranchRequest request, Offer offer) throws Exception {
        client.surroundings().beforeWaiting();
        Passage passage;
        try {
            passage = client.surroundings().runTry(offer.access().fence(),
                    () -> offer.tryHere(request, sharedArguments(offer)));
        } catch (Exception e) {
            throw canReachCaller(e)
                    ? e
                    : new CancelledException(gid, "the Try of branch " + request.branchId() + " failed: " + e, e);
        }
        boolean returnsHold = planned.contract().returnsHold();
        if (passage.result() == FenceResult.RAN) {
            return returnsHold ? new Held(passage.value(), planned.contract().result(passage.value())) : Held.NOTHING;
        }
        if (passage.result().isSuccess() && !returnsHold) {
            return Held.NOTHING;
        }
        throw new CancelledException(gid, passage.result() == FenceResult.REFUSED
                ? "branch " + request.branchId() + " was cancelled before its Try"
                : "the Try of branch " + request.branchId() + " already ran, but its return value was lost", null);
    }

    /** A proxy cannot throw a checked exception that its method does not declare, such as an {@code SQLException} of the fence. */
    private boolean canReachCaller(Exception failure) {
        return failure instanceof RuntimeException || Stream.of(planned.contract().forward().getExceptionTypes())
                .anyMatch(declared -> declared.isInstance(failure));
    }

    /** In a transactional caller, a local Try is an ordinary method call: it may store its arguments in the caller's entities. */
    private @Nullable List<?> sharedArguments(Offer offer) {
        Method method = planned.contract().forward();
        Object input = planned.input();
        return input != null && client.surroundings().localTransaction() != null
                && method.equals(offer.contract().forward())
                        ? Arguments.ofInput(method, input)
                        : null;
    }

    private Held elsewhere(BranchRequest request) {
        Answer answer;
        try {
            answer = HttpCalls.isUrl(request.address())
                    ? HttpCalls.call(request)
                    : client.link().callTry(request);
        } catch (NoAnswerException | RefusedException e) {
            throw new CancelledException(gid, noResponseTo(request) + ": " + e.getMessage(), e);
        }
        if (answer instanceof Answer.Done done) {
            return held(request, done.result());
        }
        if (answer instanceof Answer.Rejected no) {
            throw new RejectedException(no.code(), no.why());
        }
        if (answer instanceof Answer.Ongoing ongoing) {
            Duration askAgain = ongoing.askAgain();
            throw askAgain == null ? new OngoingException() : new OngoingException(askAgain);
        }
        throw new CancelledException(gid, "the Try of branch " + request.branchId() + " failed: "
                + ((Answer.Failed) answer).why(), null);
    }

    private Held held(BranchRequest request, byte @Nullable [] result) {
        if (!planned.contract().returnsHold()) {
            // The participant may have a later contract, whose Confirm takes the result.
            return result == null || result.length == 0 || HttpCalls.isUrl(request.address())
                    ? Held.NOTHING
                    : new Held(null, result);
        }
        if (result == null) {
            throw new CancelledException(gid, "the Try of branch " + request.branchId() + " returned no value",
                    null);
        }
        return new Held(Payloads.read(result,
                Payloads.type(planned.contract().forward().getGenericReturnType())), result);
    }
}
