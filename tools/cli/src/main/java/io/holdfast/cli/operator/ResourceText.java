package io.holdfast.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.admission.access.Secrets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Formats the resources and row locks of Seata's branches. */
final class ResourceText {

    private static final int MAX_KEY_CHARS = 64;

    private ResourceText() {
    }

    /** The resource of a branch, and its locks if it has any. */
    static List<String> lines(JsonNode branch) {
        JsonNode resource = branch.path("resource");
        List<String> lines = new ArrayList<>();
        String subject = branch.path("refused").asBoolean()
                ? "a refusal, for "
                : Words.text(resource, "type").toUpperCase(Locale.ROOT) + " " + Words.text(resource, "id")
                        + ", registered by ";
        lines.add("  " + Words.text(branch, "branchId") + ": " + subject + client(resource));
        if (resource.has("locks")) {
            lines.add("      locks " + rows(resource.path("locks")));
        }
        return lines;
    }

    /** The only branch of an incident names it, and calls no participant. */
    static String subjectOfIncident(JsonNode branch) {
        JsonNode resource = branch.path("resource");
        return "Incident " + Words.text(branch, "branchId") + " of " + Words.text(resource, "id") + ", from "
                + client(resource);
    }

    private static String client(JsonNode resource) {
        return Words.text(resource, "application") + " at " + Words.text(resource, "client");
    }

    /** A sample of rows, with the number of the others. */
    static String rows(JsonNode sample) {
        int omitted = sample.path("count").asInt() - sample.path("rows").size();
        return sample.path("rows").valueStream().map(row -> Words.text(row, "table") + ":" + key(row))
                .collect(Collectors.joining(", ")) + (omitted > 0 ? " and " + omitted + " more" : "") + " in "
                + Words.text(sample, "database");
    }

    static String key(JsonNode row) {
        return row.has("key") ? Words.clipped(Words.text(row, "key"), MAX_KEY_CHARS) : Secrets.HIDDEN;
    }
}
