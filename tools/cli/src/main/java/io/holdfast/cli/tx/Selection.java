package io.holdfast.cli.tx;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.cli.client.Json;
import io.holdfast.runtime.process.ShellText;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** The arguments that select the transactions of an action: one by gid or business key, several by gid, or all that match a filter. */
final class Selection {

    @Parameters(arity = "0..1", paramLabel = "GID", description = "The transaction to act on. Omit it to select transactions with the filter options.")
    private @Nullable String single;

    @Option(names = "--gid", paramLabel = "GID", description = "Selects exactly this transaction instead of using a filter. Repeat the option for up to 1,000 transactions.")
    private List<String> gids = List.of();

    @Mixin
    private FilterOptions filter = new FilterOptions();

    /** An ignored condition would select more transactions than the operator intended. */
    void check(CommandLine command) {
        filter.check(command);
        ObjectNode conditions = filter.json();
        String target = conditions.path("target").textValue();
        if (target != null && (target.isBlank() || target.contains("/"))) {
            throw new ParameterException(command,
                    "--target is '" + ShellText.oneLine(target) + "'; allowed: HOST:PORT, without a scheme or path");
        }
        if (conditions.has("errorContains") && conditions.path("errorContains").asText().isBlank()) {
            throw new ParameterException(command, "--error-contains is empty; specify a text, or omit the option");
        }
        if (single != null && !conditions.isEmpty()) {
            throw new ParameterException(command, "Specify either a GID or a filter, not both");
        }
        if (!gids.isEmpty() && (single != null || !conditions.isEmpty())) {
            throw new ParameterException(command, "--gid cannot be combined with a GID argument or a filter");
        }
        if (single == null && gids.isEmpty() && conditions.isEmpty()) {
            throw new ParameterException(command,
                    "Specify a GID, or a filter such as --needs-attention or --target HOST:PORT");
        }
    }

    /** The gid or business key, unless the action is for a batch. */
    Optional<String> single() {
        return Optional.ofNullable(single);
    }

    boolean selectsIncidents() {
        return filter.selectsIncidents();
    }

    /** The part of a batch request that selects the transactions. */
    ObjectNode json() {
        ObjectNode json = Json.object();
        gids.forEach(gid -> json.withArrayProperty("gids").add(gid));
        return gids.isEmpty() ? json.set("filter", filter.json()) : json;
    }
}
