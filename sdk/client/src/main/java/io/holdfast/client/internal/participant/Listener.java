package io.holdfast.client.internal.participant;

import io.holdfast.api.Operation;
import io.holdfast.api.internal.BranchAddress;
import io.holdfast.client.OutcomeEvent;
import io.holdfast.client.internal.contract.Contract;
import io.holdfast.client.internal.link.Answer;
import io.holdfast.client.internal.link.BranchRequest;
import io.holdfast.client.internal.link.NoAnswerException;
import io.holdfast.client.internal.link.Participant;
import io.holdfast.client.internal.link.RefusedException;
import io.holdfast.client.internal.outcome.Reasons;
import io.holdfast.client.internal.payload.Payloads;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;

/**
 * An outcome listener as a branch, whose payload is the business key. The coordinator calls one of its operations after the decision, and
 * each passes the fence as the action of the listener. Thread-safe.
 */
public final class Listener implements Participant {

    /** Followed by the name. */
    public static final String ID_PREFIX = "outcome.";
    /** Ends the id of the second branch that a Saga has for its listener. Both share one row of the fence. */
    public static final String AFTER_COMPENSATION = ".cancelled";

    private final Offer offer;

    public Listener(Offer offer) {
        this.offer = offer;
    }

    public Contract contract() {
        return offer.contract();
    }

    /** The address for a transaction of this thread. It includes the database that the thread has selected. */
    public String address() {
        return offer.access().addressFromCaller(true).toString();
    }

    @Override
    public String branch() {
        return offer.branch();
    }

    @Override
    public String fence() {
        return offer.fence();
    }

    @Override
    public Set<Operation> operations() {
        return EnumSet.complementOf(EnumSet.of(Operation.TRY));
    }

    @Override
    public Duration timeout() {
        return offer.timeout();
    }

    @Override
    public Answer call(BranchRequest request) {
        if (request.operation() == Operation.TRY) {
            return new Answer.Failed(branch() + " is an outcome listener, and has no Try", true);
        }
        OutcomeEvent event;
        try {
            String key = String.valueOf(Payloads.read(request.payload(), Payloads.type(String.class)));
            event = request.operation().isForward()
                    ? new OutcomeEvent(request.gid(), key, OutcomeEvent.Status.CONFIRMED, "", "")
                    : Reasons.cancellation(request.gid(), key, offer.link().find(request.gid()).reason());
        } catch (RefusedException | NoAnswerException | IllegalArgumentException e) {
            return new Answer.Failed("the outcome cannot be read: " + e.getMessage());
        }
        Duration timeout = timeout().compareTo(request.timeout()) > 0 ? timeout() : request.timeout();
        String routed = BranchRouting.afterDecision(BranchAddress.parse(request.address()));
        Answer answer = offer.call(new BranchRequest(request.gid(), request.branchId().replace(
                ID_PREFIX + branch() + AFTER_COMPENSATION, ID_PREFIX + branch()), Operation.ACTION,
                routed.isEmpty() ? request.address() : routed, Payloads.write(event), timeout,
                request.trace()));
        return answer instanceof Answer.Rejected no
                ? new Answer.Failed("a listener cannot reject an outcome: " + no.why())
                : answer;
    }
}
