package io.holdfast.cli.tx;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.admission.access.Secrets;
import io.holdfast.cli.output.Fields;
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
                : Fields.text(resource, "type").toUpperCase(Locale.ROOT) + " " + Fields.text(resource, "id")
                        + ", registered by ";
        lines.add("  " + Fields.text(branch, "branchId") + ": " + subject + client(resource));
        if (resource.has("locks")) {
            lines.add("      locks " + rows(resource.path("locks")));
        }
        return lines;
    }

    /** The only branch of an incident names it, and calls no participant. */
    static String subjectOfIncident(JsonNode branch) {
        JsonNode resource = branch.path("resource");
        return "Incident " + Fields.text(branch, "branchId") + " of " + Fields.text(resource, "id") + ", from "
                + client(resource);
    }

    private static String client(JsonNode resource) {
        return Fields.text(resource, "application") + " at " + Fields.text(resource, "client");
    }

    /** A sample of rows, with the number of the others. */
    static String rows(JsonNode sample) {
        int omitted = sample.path("count").asInt() - sample.path("rows").size();
        return sample.path("rows").valueStream().map(row -> Fields.text(row, "table") + ":" + key(row))
                .collect(Collectors.joining(", ")) + (omitted > 0 ? " and " + omitted + " more" : "") + " in "
                + Fields.text(sample, "database");
    }

    static String key(JsonNode row) {
        return row.has("key") ? Fields.clipped(Fields.text(row, "key"), MAX_KEY_CHARS) : Secrets.HIDDEN;
    }
}
