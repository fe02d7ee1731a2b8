package io.holdfast.seata.translation;

import io.holdfast.core.Resource;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/** Finds the contexts of actions that the JSON library of a client may read back with other values. Thread-safe. */
record ContextReview(TranslationOptions options, Incident.Recorder incidents) {

    /** Of the parameters in <code>{"actionContext":{...}}</code>. */
    private static final int PARAMETER_DEPTH = 2;
    /** More can be a time that has lost its microseconds, or too precise for a double. */
    private static final int MAX_DIGITS = 11;
    /** Since 2.7, Jackson adds its type. */
    private static final Pattern START_TIME = Pattern
            .compile("\"action-start-time\":(?:\\[\"java\\.lang\\.Long\",)?\\d++");
    /** Gson writes a time without its milliseconds. */
    private static final Pattern FORMATTED_TIME = Pattern.compile(":\\d\\d:\\d\\d\\h[AP]M\"");

    /** Fails unless any incident is stored. */
    CompletableFuture<?> review(Resource action, byte[] context) {
        return !CompletionReview.isAction(action) || options.accepts(Risk.LOSSY_CONTEXTS) || !mayBeLossy(context)
                ? CompletableFuture.completedFuture(action)
                : new StandingIncident(Incident.LOSSY_CONTEXT, action.client(), action.id()).record(incidents);
    }

    /** Whether a parameter is structured, a time or a long number. A JSON parser would reject the unquoted keys of fastjson. */
    static boolean mayBeLossy(byte[] context) {
        int containers = 0;
        int digits = 0;
        boolean isInString = false;
        boolean isEscaped = false;
        String text = START_TIME.matcher(new String(context, StandardCharsets.UTF_8)).replaceFirst("");
        for (int i = 0; i < text.length(); i++) {
            char next = text.charAt(i);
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
            if (containers > PARAMETER_DEPTH || digits > MAX_DIGITS) {
                return true;
            }
        }
        return FORMATTED_TIME.matcher(text).find();
    }
}
