package io.holdfast.cli.operator;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.api.Mode;
import io.holdfast.api.State;
import io.holdfast.api.TransactionKind;
import io.holdfast.cli.client.Json;
import io.holdfast.cli.client.ServerClient;
import io.holdfast.engine.TransactionType;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The filter options that a list and an order for many share. */
final class FilterOptions {

    @Option(names = "--state", paramLabel = "STATE", split = ",", description = "Filters by state: ${COMPLETION-CANDIDATES}.")
    private List<State> states = List.of();

    @Option(names = "--type", paramLabel = "TYPE", description = "Filters by type: at, tcc, xa, saga, message or workflow. A Seata transaction has the type of each of its branches.")
    private @Nullable TransactionType type;

    @Option(names = "--mode", paramLabel = "MODE", description = "Filters by the API's mode, tcc or saga, which covers several types; see --type.")
    private @Nullable Mode mode;

    @Option(names = "--kind", paramLabel = "KIND", description = "Filters by the API's kind, which counts Seata's AT and XA as tcc; see --type.")
    private @Nullable TransactionKind kind;

    @Option(names = "--from", paramLabel = "TIME", converter = MomentConverter.class, description = "Earliest start time, as a timestamp (2026-11-22T10:00:00Z) or an age (90s, 15m, 2h, 3d).")
    private @Nullable Instant from;

    @Option(names = "--to", paramLabel = "TIME", converter = MomentConverter.class, description = "Latest start time, in the same format as --from.")
    private @Nullable Instant to;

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
        CommandLine.ParseResult given = command.getParseResult();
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

    List<State> states() {
        return states;
    }

    boolean isEmpty() {
        return states.isEmpty() && mode == null && kind == null && from == null && to == null && !needsAttention
                && !paused && !held && cause == null && type == null && incidents == null;
    }

    boolean selectsIncidents() {
        return Boolean.TRUE.equals(incidents);
    }

    /** The filter as a query of a list; each part begins with an ampersand. The caller adds the states. */
    String query() {
        StringBuilder query = new StringBuilder(ServerClient.parameter("cause", cause));
        if (type != null) {
            query.append("&type=").append(type.wireName());
        }
        if (incidents != null) {
            query.append("&incident=").append(incidents);
        }
        if (mode != null) {
            query.append("&mode=").append(mode.name().toLowerCase(Locale.ROOT));
        }
        if (kind != null) {
            query.append("&kind=").append(kind.wireName());
        }
        if (from != null) {
            query.append("&from=").append(ServerClient.encoded(from.toString()));
        }
        if (to != null) {
            query.append("&to=").append(ServerClient.encoded(to.toString()));
        }
        return query.append(needsAttention ? "&needsAttention=true" : "").append(paused ? "&paused=true" : "")
                .append(held ? "&heldAfterRestore=true" : "")
                .toString();
    }

    /** The filter as JSON, for an order. */
    ObjectNode json() {
        ObjectNode json = Json.object();
        if (cause != null) {
            json.put("cause", cause);
        }
        if (!states.isEmpty()) {
            ArrayNode names = json.putArray("states");
            states.forEach(state -> names.add(state.name()));
        }
        if (type != null) {
            json.put("type", type.wireName());
        }
        if (incidents != null) {
            json.put("incident", incidents);
        }
        if (mode != null) {
            json.put("mode", mode.name().toLowerCase(Locale.ROOT));
        }
        if (kind != null) {
            json.put("kind", kind.wireName());
        }
        if (from != null) {
            json.put("from", from.toString());
        }
        if (to != null) {
            json.put("to", to.toString());
        }
        if (needsAttention) {
            json.put("needsAttention", true);
        }
        if (paused) {
            json.put("paused", true);
        }
        if (held) {
            json.put("heldAfterRestore", true);
        }
        return json;
    }
}
