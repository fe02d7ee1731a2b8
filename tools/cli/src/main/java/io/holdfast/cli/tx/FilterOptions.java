package io.holdfast.cli.tx;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.api.State;
import io.holdfast.cli.client.Json;
import io.holdfast.cli.client.Query;
import io.holdfast.engine.TransactionType;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** The filter options that {@code tx list} shares with the actions. */
final class FilterOptions {

    @Option(names = "--state", paramLabel = "STATE", split = ",", description = "Filters by state: ${COMPLETION-CANDIDATES}.")
    private List<State> states = List.of();

    @Option(names = "--type", paramLabel = "TYPE", description = "Filters by type: at, tcc, xa, saga, message or workflow. A Seata transaction has the type of each of its branches.")
    private @Nullable TransactionType type;

    @Option(names = "--from", paramLabel = "TIME", converter = MomentConverter.class, description = "Earliest start time, as a timestamp (2026-11-22T10:00:00Z) or an age (90s, 15m, 2h, 3d).")
    private @Nullable Instant from;

    @Option(names = "--to", paramLabel = "TIME", converter = MomentConverter.class, description = "Latest start time, in the same format as --from.")
    private @Nullable Instant to;

    @Option(names = "--target", paramLabel = "HOST:PORT", description = "Selects transactions with a pending call to this participant. Use service:NAME for a discovered service.")
    private @Nullable String target;

    @Option(names = "--error-contains", paramLabel = "TEXT", description = "Selects unfinished transactions whose last error contains this text, for example 'no connection'."
            + " The error can include the start of the response body.")
    private @Nullable String errorContains;

    @Option(names = "--needs-attention", description = "Selects only transactions that need attention.")
    private boolean needsAttention;

    @Option(names = "--paused", description = "Selects only paused transactions.")
    private boolean paused;

    @Option(names = "--held", description = "Selects only transactions that are held after a restore.")
    private boolean held;

    @Option(names = "--cause", paramLabel = "ID", description = "Selects exactly the transactions of one row of tx overview.")
    private @Nullable String cause;

    @Option(names = "--incidents", arity = "0..1", fallbackValue = "true", paramLabel = "BOOLEAN", description = "Selects only the incidents of Seata's clients, or with =false omits them.")
    private @Nullable Boolean incidents;

    /** Rejects values that would otherwise be ignored, and so select more transactions than intended. */
    void check(CommandLine command) {
        ParseResult given = command.getParseResult();
        if (given.hasMatchedOption("--state") && states.isEmpty()) {
            throw new ParameterException(command, "--state is empty; specify a state, or omit the option");
        }
        for (String flag : List.of("--needs-attention", "--paused", "--held")) {
            if (!given.matchedOptionValue(flag, true)) {
                throw new ParameterException(command,
                        flag + " cannot be negated; specify it without a value, or omit it");
            }
        }
        if (from != null && to != null && from.isAfter(to)) {
            throw new ParameterException(command,
                    "--from is later than --to; specify the earlier time first, as in --from 2h --to 1h");
        }
    }

    boolean selectsStates() {
        return !states.isEmpty();
    }

    boolean selectsIncidents() {
        return Boolean.TRUE.equals(incidents);
    }

    /** Adds the filter to the query of a list. */
    Query addTo(Query list) {
        Query query = list.withEach("state", states);
        for (Map.Entry<String, JsonNode> condition : conditions().properties()) {
            query = query.with(condition.getKey(), condition.getValue().asText());
        }
        return query;
    }

    /** The filter of a batch request; empty if no option is set. */
    ObjectNode json() {
        ObjectNode json = conditions();
        states.forEach(state -> json.withArrayProperty("states").add(state.name()));
        return json;
    }

    /** The conditions that have the same name in a query and in a batch request. */
    private ObjectNode conditions() {
        return Json.object()
                .put("type", type == null ? null : type.wireName())
                .put("from", Objects.toString(from, null))
                .put("to", Objects.toString(to, null))
                .put("target", target)
                .put("errorContains", errorContains)
                .put("needsAttention", needsAttention ? Boolean.TRUE : null)
                .put("paused", paused ? Boolean.TRUE : null)
                .put("heldAfterRestore", held ? Boolean.TRUE : null)
                .put("cause", cause)
                .put("incident", incidents)
                .removeNulls();
    }
}
