package io.holdfast.cli.tx;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.cli.output.Fields;
import java.util.List;

/** Reads the server's notices, which the console shows too. */
final class Notices {

    private Notices() {
    }

    static List<String> texts(JsonNode notices) {
        return notices.valueStream().map(notice -> Fields.text(notice, "text")).toList();
    }

    /** The texts, each marked as a note or a warning. */
    static List<String> labelled(JsonNode notices) {
        return notices.valueStream()
                .map(notice -> (isWarning(notice) ? "Warning: " : "Note: ") + Fields.text(notice, "text")).toList();
    }

    private static boolean isWarning(JsonNode notice) {
        return !notice.path("severity").asText().equals("info");
    }

    static boolean isUnsafe(JsonNode transaction, String action) {
        return transaction.path("consequences").path(action).findValuesAsText("severity").contains("unsafe");
    }

    /** All consequences of a command, one on each line. */
    static String effect(JsonNode transaction, String action) {
        return "The command would have these effects:\n  "
                + String.join("\n  ", texts(transaction.path("consequences").path(action)));
    }

    static List<String> warnings(JsonNode transaction, String action) {
        return transaction.path("consequences").path(action).valueStream()
                .filter(Notices::isWarning)
                .map(notice -> "Warning for " + Fields.text(transaction, "gid") + ": " + Fields.text(notice, "text"))
                .toList();
    }
}
