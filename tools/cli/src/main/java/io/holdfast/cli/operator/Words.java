package io.holdfast.cli.operator;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectWriter;
import io.holdfast.api.internal.Durations;
import io.holdfast.cli.client.Json;
import io.holdfast.cli.client.TerminalText;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Formats the server's answers for people. External text reaches the terminal without control characters. */
final class Words {

    static final String NOTHING = "-";

    private Words() {
    }

    /** A field as text in one line; empty if it is absent. */
    static String text(JsonNode json, String field) {
        return clean(json.path(field).asText(""));
    }

    /** One line that is safe for a terminal. */
    static String clean(String text) {
        return TerminalText.oneLine(text);
    }

    /** JSON in ASCII, which terminals and programs read correctly in any encoding. */
    static String json(JsonNode json) {
        return json(json, Json.MAPPER.writer());
    }

    /** The same, with line breaks. */
    static String prettyJson(JsonNode json) {
        return json(json, Json.MAPPER.writerWithDefaultPrettyPrinter());
    }

    private static String json(JsonNode json, ObjectWriter writer) {
        try {
            // Jackson leaves DEL as it is, which JSON allows.
            return writer.with(JsonWriteFeature.ESCAPE_NON_ASCII).writeValueAsString(json).replace("\u007f",
                    "\\u007f");
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("a JSON tree could not be written", e);
        }
    }

    static String clipped(String text, int chars) {
        return text.length() <= chars ? text : text.substring(0, chars - 3) + "...";
    }

    /** The type of a transaction, such as {@code at+xa}. */
    static String type(JsonNode transaction) {
        if (transaction.path("incident").asBoolean()) {
            return "incident";
        }
        if (!transaction.has("types")) {
            // The leader may still run an earlier version.
            return orNothing(text(transaction, transaction.has("kind") ? "kind" : "mode"));
        }
        return orNothing(clean(
                transaction.path("types").valueStream().map(JsonNode::asText).collect(Collectors.joining("+"))));
    }

    /** An incident is stored as cancelled, but decides nothing. A transaction that is no longer known has no state. */
    static String decision(JsonNode transaction) {
        if (transaction.path("incident").asBoolean() || !transaction.has("state")) {
            return NOTHING;
        }
        return transaction.has("decision") ? text(transaction, "decision") : "undecided";
    }

    static String orNothing(String text) {
        return text.isEmpty() ? NOTHING : text;
    }

    static String counted(long count, String one, String many) {
        return count + " " + (count == 1 ? one : many);
    }

    /** The age of the time in a field; empty if the field is absent. */
    static String ago(JsonNode json, String field, Instant now) {
        Instant at = time(json.path(field).asText(""));
        return at == null ? "" : span(Duration.between(at, now));
    }

    /** The time until that in a field, for example {@code in 12 s} or {@code now}; empty if the field is absent. */
    static String until(JsonNode json, String field, Instant now) {
        Instant at = time(json.path(field).asText(""));
        if (at == null) {
            return "";
        }
        Duration left = Duration.between(now, at);
        return left.compareTo(Duration.ofSeconds(1)) < 0 ? "now" : "in " + span(left);
    }

    static String span(Duration duration) {
        return Durations.describe(duration.toMillis());
    }

    private static @Nullable Instant time(String text) {
        try {
            return text.isEmpty() ? null : Instant.parse(text);
        } catch (DateTimeException e) {
            return null;
        }
    }

    /**
     * A command for one transaction that can be pasted into a shell. An id that begins with a dash comes after {@code --}, so that it is
     * not read as an option.
     *
     * @param verb    the subcommand with the words before it, for example {@code tx show}
     * @param options each with a space before it
     */
    static String command(String verb, String gid, String options) {
        String word = TerminalText.argument(gid);
        return gid.startsWith("-") ? verb + options + " -- " + word : verb + " " + word + options;
    }
}
