package io.holdfast.admission.audit;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.api.ErrorCode;
import io.holdfast.engine.operations.ApiProblem;
import io.holdfast.protocol.Answers;
import io.holdfast.runtime.DataDirectory;
import io.holdfast.runtime.process.JsonLines;
import io.holdfast.runtime.process.StandardStreams;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/** Writes to the logger {@code audit}. After {@link #keepIn}, every record except a refusal is stored first. Thread-safe. */
public final class AuditLog {

    private static final Logger LOG = LoggerFactory.getLogger(JsonLines.AUDIT_LOGGER);
    private static final Logger PROBLEMS = LoggerFactory.getLogger(AuditLog.class);
    private static final int FORMAT_VERSION = 1;
    private static final int REFUSALS_PER_SECOND = 10;
    /** A server without a token accepts any name, so the number of names needs a limit. */
    private static final int MAX_NAMES_PER_SECOND = 10_000;
    /** This many gids of the maximum length fit into half a log line. */
    private static final int GIDS_PER_LINE = 60;
    private static final String UNKNOWN = "";

    private final InstantSource clock;
    private final Map<String, Integer> refusals = new HashMap<>();
    private volatile @Nullable AuditStore store;
    private long second;
    private long suppressed;

    public AuditLog(InstantSource clock) {
        this.clock = clock;
    }

    /** Stores the records from now on, and delivers those that an earlier process has left. Call it while the data directory is locked. */
    public AuditStore keepIn(Path data) throws IOException {
        AuditStore opened = new AuditStore(new AuditJournal(data.resolve(DataDirectory.AUDIT)), AuditStore.MAX_BYTES,
                lines -> StandardStreams.writeToError(() -> lines.lines().forEach(AuditLog::printStored)));
        store = opened;
        return opened;
    }

    /**
     * Runs a command between its two records. If the first one cannot be stored, the command does not run and fails with an
     * {@link ApiProblem}.
     *
     * @param result describes the value or the failure of the command
     */
    public <T> CompletableFuture<T> around(AuditEvent event, Supplier<CompletableFuture<T>> command,
            BiFunction<@Nullable T, @Nullable Throwable, String> result) {
        return started(event).thenCompose(_ -> {
            CompletableFuture<T> running = CompletableFuture.completedFuture(command).thenCompose(Supplier::get);
            return running.handle(result).thenCompose(text -> finished(event, text)).thenCompose(_ -> running);
        });
    }

    /** Records a command before it is executed. Fails with an {@link ApiProblem} if the record cannot be stored. */
    public CompletableFuture<Void> started(AuditEvent event) {
        return store(lines(event, "started"), true).exceptionallyCompose(failure -> {
            String why = "the command had no effect, because its audit record cannot be stored: "
                    + (failure instanceof FileSystemException ? failure.toString() : failure.getMessage());
            refused(event, why);
            return CompletableFuture.failedFuture(new ApiProblem(ErrorCode.OVERLOADED, why, null, null));
        });
    }

    /** Records what has already happened. Never fails: a record that cannot be stored is only logged. */
    public CompletableFuture<Void> finished(AuditEvent event, String result) {
        List<ObjectNode> lines = lines(event, result);
        return store(lines, false).exceptionallyCompose(_ -> printAll(lines));
    }

    /** Logs a refusal, or only counts it if the token has used up its lines for this second. Anyone can cause one, so it is not stored. */
    public void refused(AuditEvent event, String why) {
        if (admits(Objects.requireNonNullElse(event.token(), UNKNOWN))) {
            print(line(event, 0, "refused").put("why", why));
        }
    }

    /** Returns the number of refusals that were not written. */
    public synchronized long suppressed() {
        return suppressed;
    }

    private synchronized boolean admits(String token) {
        long now = clock.instant().getEpochSecond();
        if (now != second) {
            second = now;
            refusals.clear();
        }
        String name = refusals.size() < MAX_NAMES_PER_SECOND || refusals.containsKey(token) ? token : UNKNOWN;
        if (refusals.merge(name, 1, Integer::sum) <= REFUSALS_PER_SECOND) {
            return true;
        }
        suppressed++;
        return false;
    }

    private CompletableFuture<Void> store(List<ObjectNode> lines, boolean isCommand) {
        AuditStore open = store;
        return open == null
                ? printAll(lines)
                : open.append(lines.stream().map(line -> line + "\n").collect(Collectors.joining())
                        .getBytes(StandardCharsets.UTF_8), isCommand);
    }

    /** A long list of gids continues on further lines. */
    private List<ObjectNode> lines(AuditEvent event, String result) {
        List<ObjectNode> lines = new ArrayList<>();
        for (int first = 0; first == 0 || first < event.gids().size(); first += GIDS_PER_LINE) {
            lines.add(line(event, first, result));
        }
        return lines;
    }

    private ObjectNode line(AuditEvent event, int firstGid, String result) {
        ObjectNode line = Answers.object().put("v", FORMAT_VERSION).put("time", clock.instant().toString())
                .put("address", event.address()).put("token", Objects.requireNonNullElse(event.token(), UNKNOWN))
                .put("actor", Objects.requireNonNullElse(event.actor(), UNKNOWN)).put("command", event.command());
        event.gids().subList(firstGid, Math.min(event.gids().size(), firstGid + GIDS_PER_LINE))
                .forEach(line.putArray("gids")::add);
        return line.put("reason", Objects.requireNonNullElse(event.reason(), "")).put("result", result);
    }

    private static CompletableFuture<Void> printAll(List<ObjectNode> lines) {
        lines.forEach(AuditLog::print);
        return CompletableFuture.completedFuture(null);
    }

    private static void printStored(String line) {
        try {
            print(Answers.JSON.readTree(line));
        } catch (JsonProcessingException e) {
            PROBLEMS.atError().addKeyValue("line", line).log("a stored audit record is damaged");
        }
    }

    private static void print(JsonNode line) {
        LoggingEventBuilder event = LOG.atInfo();
        for (Map.Entry<String, JsonNode> field : line.properties()) {
            JsonNode value = field.getValue();
            event = event.addKeyValue(field.getKey(), value.isArray()
                    ? new JsonLines.TextArray(value.valueStream().map(JsonNode::asText).toList())
                    : value.isInt() ? value.numberValue() : value.asText());
        }
        event.log("audit");
    }
}
