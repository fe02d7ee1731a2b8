package io.holdfast.seata.translation;

import io.holdfast.core.Command;
import io.holdfast.core.Reply;
import io.holdfast.core.ResourceClient;
import io.holdfast.core.StoredValue;
import io.holdfast.engine.Coordinator;
import io.holdfast.seata.codec.Messages;
import io.holdfast.seata.codec.Request;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The tables that agents have written or locked in AT mode, so that other processes can refuse to use their undecided rows.
 * Thread-safe.
 */
final class AtTableRegistry {

    private static final String NAMESPACE = "seata-at-tables";
    /** A list has to fit into the text of a response. All tables of a database with a longer one count as AT tables. */
    private static final int MAX_LIST_BYTES = 30_000;
    /** Both leave half of the core's values to others. */
    private static final int MAX_LISTS = 5_000;
    private static final int MAX_TOTAL_CHARS = 4 << 20;
    /** Each line of a list is one of these, followed by a table. */
    private static final String WRITTEN = "W";
    private static final String LOCKED = "L";
    private static final String ALL_TABLES = "*";

    private final Coordinator coordinator;
    private final TranslationOptions options;
    private final Incident.Recorder incidents;
    private final AtTableLeases leases;

    AtTableRegistry(Coordinator coordinator, TranslationOptions options, Incident.Recorder incidents,
            AtTableLeases leases) {
        this.coordinator = coordinator;
        this.options = options;
        this.incidents = incidents;
        this.leases = leases;
    }

    CompletableFuture<byte[]> execute(Request.AtTables request, ResourceClient client) {
        boolean areAliasesListed = options.accepts(Risk.UNLISTED_ALIASES);
        List<String> keys = keysOf(request, areAliasesListed);
        return switch (request.use()) {
            case UNLOCKED -> {
                // A writer stores its table before it reads the lease, so one of both sees the other.
                keys.forEach(key -> leases.grant(key, request.table()));
                yield findMerged(keys).thenApply(list -> Messages.atTables(request.type(), 0, list));
            }
            // A table is stored for both settings, so that it stays known when the risk is accepted or withdrawn.
            case AT_WRITE, AT_LOCK -> extend(keysOf(request, !areAliasesListed).getFirst(), request)
                    .thenCompose(other -> extend(keys.getFirst(), request)).thenApply(
                            stored -> Messages.atTables(request.type(), leases.remainingMillis(stored, request.table()),
                                    stored.value()));
            case MISSED -> new StandingIncident(Incident.MISSED_AT_TABLE, client,
                    request.database() + "." + request.table()).record(incidents)
                    .thenApply(gid -> Messages.atTables(request.type(), 0, ""));
        };
    }

    private CompletableFuture<@Nullable StoredValue> find(String key) {
        return coordinator.values(NAMESPACE, key, 1).thenApply(found -> {
            if (found.isEmpty() || !found.getFirst().key().equals(key)) {
                return null;
            }
            leases.observe(found.getFirst());
            return found.getFirst();
        });
    }

    private CompletableFuture<String> findMerged(List<String> keys) {
        CompletableFuture<String> merged = CompletableFuture.completedFuture("");
        for (String key : keys) {
            merged = merged.thenCombine(find(key),
                    (list, stored) -> stored == null ? list : stored.value() + "\n" + list);
        }
        return merged.thenApply(list -> fitsResponse(list) ? list : ALL_TABLES);
    }

    /**
     * The key that a writer extends, followed by those of its aliases. A list thus stays effective when the aliases change. Unless all are
     * listed, any server may be a proxy or replica of another.
     */
    private List<String> keysOf(Request.AtTables request, boolean areAliasesListed) {
        List<String> names = options.aliases().namesOf(request.server() + request.database());
        return areAliasesListed
                ? names
                : Stream.concat(Stream.of("/" + request.database()),
                        names.stream().skip(1).map(name -> "/" + name.substring(name.indexOf('/') + 1))).distinct()
                        .toList();
    }

    private static boolean fitsResponse(String list) {
        return list.getBytes(StandardCharsets.UTF_8).length <= MAX_LIST_BYTES;
    }

    private CompletableFuture<StoredValue> extend(String key, Request.AtTables request) {
        return find(key).thenCompose(stored -> add(key, request, stored));
    }

    private CompletableFuture<StoredValue> add(String key, Request.AtTables request,
            @Nullable StoredValue stored) {
        String line = (request.use() == Request.AtTables.Use.AT_LOCK ? LOCKED : WRITTEN) + request.table();
        if (stored != null && Stream.of(stored.value().split("\n", -1))
                .anyMatch(List.of(line, WRITTEN + request.table(), ALL_TABLES)::contains)) {
            return CompletableFuture.completedFuture(stored);
        }
        String list = (stored == null ? "" : stored.value()) + line + "\n";
        return coordinator.values(NAMESPACE, "", MAX_LISTS).thenCompose(all -> {
            if (stored == null && all.size() >= MAX_LISTS) {
                throw new IllegalArgumentException(
                        "at most " + MAX_LISTS + " names and addresses of databases may have AT tables");
            }
            boolean fits = fitsResponse(list)
                    && all.stream().mapToInt(each -> each.value().length()).sum() < MAX_TOTAL_CHARS;
            return Failures.submit(coordinator, new Command.PutValue(NAMESPACE, key,
                    fits ? list : ALL_TABLES, stored == null ? 0 : stored.version()));
        }).thenCompose(reply -> reply instanceof Reply.Value value
                ? add(key, request, value.now())
                : CompletableFuture.failedFuture(new IllegalArgumentException(((Reply.Refused) reply).message())));
    }
}
