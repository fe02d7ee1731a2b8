package io.holdfast.cli.tx;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.cli.output.Fields;
import io.holdfast.runtime.process.ShellText;
import java.util.Optional;

/** Formats what a summary and the full view of a transaction have in common. */
final class TransactionFields {

    private TransactionFields() {
    }

    /** The type, such as {@code at+xa}. A Seata transaction without branches has none. */
    static String type(JsonNode transaction) {
        if (transaction.path("incident").asBoolean()) {
            return "incident";
        }
        if (!transaction.has("types")) {
            // During a rolling upgrade, the leader may still run a7d6b17a.
            return Fields.text(transaction, "kind");
        }
        return transaction.path("types").isEmpty() ? Fields.NOTHING : Fields.joined(transaction.path("types"), "+");
    }

    /** An incident is stored as cancelled, but decides nothing. A transaction that is no longer known has no state. */
    static String decision(JsonNode transaction) {
        if (transaction.path("incident").asBoolean() || !transaction.has("state")) {
            return Fields.NOTHING;
        }
        return transaction.has("decision") ? Fields.text(transaction, "decision") : "undecided";
    }

    /** The branches that are neither confirmed nor released. */
    static String reserved(JsonNode transaction) {
        return Fields.joined(transaction.path("held"), ", ");
    }

    /** Explains that the server calls no participants, if that affects the transaction. */
    static Optional<String> pausedServer(JsonNode transaction) {
        return transaction.path("serverPaused").asBoolean() && !transaction.path("finished").asBoolean()
                ? Optional.of(
                        "The server runs with --paused and calls no participants until it is restarted without that setting.")
                : Optional.empty();
    }

    /**
     * A command for one transaction that can be pasted into a shell. A gid that begins with a dash comes after {@code --}, so that it is
     * not read as an option.
     *
     * @param verb    the subcommand with the words before it, for example {@code tx show}
     * @param options each with a space before it
     */
    static String command(String verb, String gid, String options) {
        String word = ShellText.argument(gid);
        return gid.startsWith("-") ? verb + options + " -- " + word : verb + " " + word + options;
    }
}
