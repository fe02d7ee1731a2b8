package io.holdfast.cli.operator;

import io.holdfast.cli.client.ServerClient;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The search options of {@code tx list}. */
final class SearchOptions {

    @Option(names = "--text", paramLabel = "TEXT", description = "Searches gids, business keys, labels, reasons and errors, ignoring case. Includes finished transactions.")
    private @Nullable String text;

    @Option(names = "--trace", paramLabel = "ID", description = "Finds the transactions of a trace, including finished ones.")
    private @Nullable String trace;

    @Option(names = "--parent", paramLabel = "GID", description = "Finds the transactions nested in this one, including finished ones.")
    private @Nullable String parent;

    @Option(names = "--target", paramLabel = "HOST:PORT", description = "Selects transactions with a pending call to this participant.")
    private @Nullable String target;

    @Option(names = "--participant", paramLabel = "HOST:PORT", description = "Finds the transactions that involve this participant, including finished ones. Use branch:NAME for a Java branch or workflow.")
    private @Nullable String participant;

    @Option(names = "--error-contains", paramLabel = "TEXT", description = "Selects unfinished transactions whose last error contains this text.")
    private @Nullable String errorContains;

    @Option(names = "--tenant", paramLabel = "NAME", description = "Selects only the transactions of this tenant.")
    private @Nullable String tenant;

    boolean includesFinished() {
        return text != null || trace != null || parent != null || participant != null;
    }

    /** Each part begins with an ampersand. */
    String query() {
        return ServerClient.parameter("text", text) + ServerClient.parameter("trace", trace)
                + ServerClient.parameter("parent", parent) + ServerClient.parameter("target", target)
                + ServerClient.parameter("errorContains", errorContains) + ServerClient.parameter("tenant", tenant)
                + ServerClient.parameter("participant", participant);
    }
}
