package io.holdfast.client.internal.message;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.RejectedException;
import io.holdfast.api.UnknownOutcomeException;
import io.holdfast.api.internal.SignalAddress;
import io.holdfast.client.internal.link.NewSignal;
import io.holdfast.client.internal.link.NoAnswerException;
import io.holdfast.client.internal.link.RefusedException;
import io.holdfast.client.internal.outcome.WorkflowRules;
import io.holdfast.client.internal.participant.BranchScope;
import io.holdfast.client.internal.payload.Payloads;
import io.holdfast.client.internal.thread.Scope;
import io.holdfast.client.internal.transaction.ClientContext;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Sends signals at once, without a database transaction. */
public final class Signals {

    private Signals() {
    }

    /** @param id null for a new one, which is the same in each attempt of an operation or step */
    public static void send(ClientContext client, String workflow, String name, @Nullable Object value,
            @Nullable String id) {
        WorkflowRules.requireStep("a signal is sent");
        String gid = client.gids().existing(workflow);
        NewSignal signal = new NewSignal(gid, WorkflowRules.requireName("signal", name),
                id == null ? newId(gid, name) : id, payload(name, value));
        client.surroundings().beforeWaiting();
        try {
            client.link().signal(signal);
        } catch (RefusedException e) {
            String message = String.valueOf(e.getMessage());
            throw switch (e.code()) {
                case TOO_LATE -> new RejectedException(ErrorCode.TOO_LATE.wireName(), message);
                case NOT_FOUND -> e.asNotFound(gid);
                case INVALID, TOO_LARGE, MODE_CONFLICT -> new IllegalArgumentException(message, e);
                default -> e.asFailure();
            };
        } catch (NoAnswerException e) {
            throw e.mayHaveBeenDone()
                    ? new UnknownOutcomeException(gid, "signal " + name + " with the id " + signal.id()
                            + " is not acknowledged; retry with the same id: " + e.getMessage(), e)
                    : e.asUnavailable();
        }
    }

    private static String newId(String gid, String name) {
        return Scope.current() instanceof BranchScope branch
                ? branch.nextMessageGid(new SignalAddress(gid, name, "").toString()).gid().qualified()
                : UUID.randomUUID().toString();
    }

    /** @throws IllegalArgumentException if the value cannot be serialized, or is too large */
    static byte[] payload(String name, @Nullable Object value) {
        byte[] json = Payloads.write(value);
        if (json.length > SignalAddress.MAX_PAYLOAD_BYTES) {
            throw new IllegalArgumentException("the value of signal " + name + " has " + json.length
                    + " bytes of JSON; allowed: at most " + SignalAddress.MAX_PAYLOAD_BYTES);
        }
        return json;
    }
}
