package io.holdfast.seata.translation;

import io.holdfast.core.Command;
import io.holdfast.core.Reply;
import io.holdfast.core.StoredValue;
import io.holdfast.engine.Coordinator;
import io.holdfast.seata.codec.Messages;
import io.holdfast.seata.codec.Request;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The tables that agents have written or locked in AT mode, so that other processes can refuse to use their undecided rows. An agent relies on the
 * absence of a table for a lease, which the first writer waits out. Thread-safe.
 */
final class AtTableRegistry {

    private static final String NAMESPACE = "seata-at-tables";
    /** The agent's lease is a little shorter. */
    private static final long LEASE_MILLIS = 4_000;
    /** A list has to fit into the text of a response. All tables of a database with a longer one count as AT tables. */
    private static final int MAX_LIST_BYTES = 30_000;
    /** Both leave half of the core's values to others. */
    private static final int MAX_DATABASES = 5_000;
    private static final int MAX_TOTAL_CHARS = 4 << 20;
    /** Each line of a list is one of these, followed by a table. */
    private static final String WRITTEN = "W";
    private static final String LOCKED = "L";
    private static final String ALL_TABLES = "*";
    /** An agent relies on the absence of all tables for a statement whose own are unknown. */
    private static final String ANY_TABLE = "";
    /** Tables that share a slot only wait for each other's leases. */
    private static final int LEASE_SLOTS = 1 << 16;

    private final AtomicLongArray leaseEndsMillis = new AtomicLongArray(LEASE_SLOTS);
    private final Coordinator coordinator;
    private final TranslationOptions options;
    private final LongSupplier leaderSinceMillis;
    private final InstantSource clock;

    AtTableRegistry(Coordinator coordinator, TranslationOptions options, LongSupplier leaderSinceMillis,
            InstantSource clock) {
        this.leaderSinceMillis = leaderSinceMillis;
        this.options = options;
        this.coordinator = coordinator;
        this.clock = clock;
    }

    CompletableFuture<byte[]> execute(Request.AtTables request) {
        return switch (request.use()) {
            case UNLOCKED -> {
                // A writer stores its table before it reads the lease, so one of both sees the other.
                leaseEndsMillis.set(slotOf(request, request.table()), clock.millis() + LEASE_MILLIS);
                yield find(request).thenApply(stored -> response(request, 0, stored));
            }
            case AT_WRITE, AT_LOCK -> find(request).thenCompose(stored -> add(request, stored))
                    .thenApply(stored -> response(request, waitMillis(request, stored), stored));
        };
    }

    private CompletableFuture<@Nullable StoredValue> find(Request.AtTables request) {
        return coordinator.values(NAMESPACE, keyOf(request), 1).thenApply(
                found -> found.isEmpty() || !found.getFirst().key().equals(keyOf(request)) ? null : found.getFirst());
    }

    /** Unless all aliases are listed, any server may be a proxy or replica of another. */
    private String keyOf(Request.AtTables request) {
        return options.accepts(Risk.UNLISTED_ALIASES)
                ? options.aliases().commonName(request.server() + request.database())
                : "/" + request.database();
    }

    private CompletableFuture<StoredValue> add(Request.AtTables request,
            @Nullable StoredValue stored) {
        String line = (request.use() == Request.AtTables.Use.AT_LOCK ? LOCKED : WRITTEN) + request.table();
        if (stored != null && Stream.of(stored.value().split("\n", -1))
                .anyMatch(List.of(line, WRITTEN + request.table(), ALL_TABLES)::contains)) {
            return CompletableFuture.completedFuture(stored);
        }
        String list = (stored == null ? "" : stored.value()) + line + "\n";
        return coordinator.values(NAMESPACE, "", MAX_DATABASES).thenCompose(all -> {
            if (stored == null && all.size() >= MAX_DATABASES) {
                throw new IllegalArgumentException("at most " + MAX_DATABASES + " databases may have AT tables");
            }
            boolean fits = list.getBytes(StandardCharsets.UTF_8).length <= MAX_LIST_BYTES
                    && all.stream().mapToInt(each -> each.value().length()).sum() < MAX_TOTAL_CHARS;
            return Failures.submit(coordinator, new Command.PutValue(NAMESPACE, keyOf(request),
                    fits ? list : ALL_TABLES, stored == null ? 0 : stored.version()));
        }).thenCompose(reply -> reply instanceof Reply.Value value
                ? add(request, value.now())
                : CompletableFuture.failedFuture(new IllegalArgumentException(((Reply.Refused) reply).message())));
    }

    /** The leases of an earlier leader are unknown. A lease that was granted after the list had changed relies on nothing. */
    private long waitMillis(Request.AtTables request, StoredValue stored) {
        long latestMillis = Math.max(leaderSinceMillis.getAsLong() + LEASE_MILLIS, Math.max(
                leaseEndsMillis.get(slotOf(request, request.table())),
                leaseEndsMillis.get(slotOf(request, ANY_TABLE))));
        long endMillis = Math.min(latestMillis, stored.updatedWallMillis() + LEASE_MILLIS);
        return Math.clamp(endMillis - clock.millis(), 0, LEASE_MILLIS);
    }

    private int slotOf(Request.AtTables request, String table) {
        return Math.floorMod(Objects.hash(keyOf(request), table), LEASE_SLOTS);
    }

    private static byte[] response(Request.AtTables request, long waitMillis, @Nullable StoredValue stored) {
        return Messages.atTables(request.type(), waitMillis, stored == null ? "" : stored.value());
    }
}
