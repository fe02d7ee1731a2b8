package io.holdfast.dtm.store;

import io.holdfast.core.BranchSpec;
import io.holdfast.core.StoredValue;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Reads the transactions and values that requests refer to. */
public final class DtmStored {

    /** Labels an outcome that was copied from dtm with the time at which it began there. It is stored, and reconciliation reads it. */
    public static final String COPIED = "dtm-outcome-of";

    private DtmStored() {
    }

    /** Without its payloads, which would have to be read from the disk. */
    public static CompletableFuture<@Nullable Transaction> find(Coordinator coordinator, String gid) {
        AtomicReference<@Nullable Transaction> seen = new AtomicReference<>();
        return coordinator.watch(gid, seen::set).thenApply(watch -> {
            if (watch != null) {
                watch.end();
            }
            return seen.get();
        });
    }

    public static CompletableFuture<@Nullable StoredValue> value(Coordinator coordinator, String namespace,
            String key) {
        return coordinator.values(namespace, key, 1)
                .thenApply(found -> found.isEmpty() || !found.getFirst().key().equals(key) ? null : found.getFirst());
    }

    /** Whether the first branches of a transaction have these ids, addresses and payloads. */
    public static boolean startsWith(Transaction stored, List<BranchSpec> branches) {
        return stored.branches().size() >= branches.size()
                && IntStream.range(0, branches.size()).allMatch(i -> stored.branches().get(i).sameAs(branches.get(i)));
    }

    /** When a finished transaction ended. For a copy, this is the time that dtm reported, which is no later than its end. */
    static long endedMillis(Transaction finished) {
        String copied = finished.terms().attributes().label(COPIED);
        try {
            return copied.isEmpty() ? finished.finishedWallMillis() : Instant.parse(copied).toEpochMilli();
        } catch (DateTimeException e) {
            return 0;
        }
    }
}
