package io.holdfast.seata.translation;

import io.holdfast.core.Resource;
import java.util.concurrent.CompletableFuture;

/** Finds the contexts of actions that the JSON library of a client may read back with other values. Thread-safe. */
record ContextReview(TranslationOptions options, Incident.Recorder incidents) {

    /** Of the parameters in <code>{"actionContext":{...}}</code>. */
    private static final int PARAMETER_DEPTH = 2;
    private static final int DIGITS_OF_DOUBLE = 15;

    /** Fails unless any incident is stored. */
    CompletableFuture<?> review(Resource action, byte[] context) {
        return !CompletionReview.isAction(action) || options.accepts(Risk.LOSSY_CONTEXTS) || !mayBeLossy(context)
                ? CompletableFuture.completedFuture(action)
                : new StandingIncident(Incident.LOSSY_CONTEXT, action.client(), action.id()).record(incidents);
    }

    /** Whether a parameter is structured, or too precise for a double. A JSON parser would reject the unquoted keys of fastjson. */
    static boolean mayBeLossy(byte[] context) {
        int containers = 0;
        int digits = 0;
        boolean isInString = false;
        boolean isEscaped = false;
        for (byte next : context) {
            if (isInString) {
                isInString = isEscaped || next != '"';
                isEscaped = !isEscaped && next == '\\';
            } else if (next >= '0' && next <= '9') {
                digits++;
            } else if (next != '.') {
                digits = 0;
                isInString = next == '"';
                containers += next == '{' || next == '[' ? 1 : 0;
            }
            if (containers > PARAMETER_DEPTH || digits > DIGITS_OF_DOUBLE) {
                return true;
            }
        }
        return false;
    }
}
