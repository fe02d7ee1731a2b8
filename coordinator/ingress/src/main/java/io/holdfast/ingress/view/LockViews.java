package io.holdfast.ingress.view;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.holdfast.admin.json.OmitEmpty;
import io.holdfast.admin.lock.LockListing;
import io.holdfast.api.State;
import io.holdfast.core.LockSummary;
import io.holdfast.core.Resource;
import io.holdfast.core.ResourceType;
import io.holdfast.core.Transaction;
import io.holdfast.core.lock.Row;
import io.holdfast.core.lock.RowLocks;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Builds the views of the resources and row locks of Seata's clients for one caller.
 *
 * @param showsKeys false to omit the primary keys, which are business data
 */
public record LockViews(boolean showsKeys) {

    /** A branch can lock 300,000 rows. */
    private static final int SAMPLE_ROWS = 10;
    /** A client can send a name or key of several megabytes. */
    private static final int MAX_TEXT_CODE_POINTS = 512;

    /** The database or service of a branch. */
    public record ResourceView(ResourceType type, String id, String application, String client,
            @OmitEmpty boolean failed, @Nullable Sample locks) {}

    /** The first rows of a branch, and the number of all. */
    public record Sample(String database, int count, List<LockedRow> rows) {}

    public record LockedRow(String table, @Nullable String key) {}

    /** The locks and waiting requests that match a filter, and the totals of the server. */
    public record Listing(long lockedRows, long waitingRequests, boolean complete, List<Lock> locks,
            List<Waiter> waiting) {}

    public record Lock(String database, @JsonUnwrapped LockedRow row, Holder holder) {}

    public record Holder(String gid, String branchId, State state, String application, Instant createdAt,
            long ageMillis, boolean blocked, boolean paused) {}

    public record Waiter(String gid, String branchId, String application, Sample locks, List<String> heldBy) {}

    ResourceView resource(Resource resource) {
        return new ResourceView(resource.type(), clip(resource.id()), application(resource),
                resource.client().host() + ":" + resource.client().port(), resource.hasFailed(),
                resource.locks().rows().isEmpty() ? null : sample(resource.locks()));
    }

    public Listing listing(LockSummary summary, LockListing listing, long nowWallMillis) {
        return new Listing(summary.lockedRows(), summary.waitingRequests(), listing.complete(),
                listing.locks().stream().map(lock -> lock(lock, nowWallMillis)).toList(),
                listing.waiting().stream().map(this::waiter).toList());
    }

    private Lock lock(LockListing.Lock lock, long nowWallMillis) {
        Transaction holder = lock.holder();
        long createdWallMillis = holder.terms().createdWallMillis();
        return new Lock(clip(lock.row().database()), row(lock.row().row()),
                new Holder(holder.gid(), lock.branch().branchId(), holder.state(),
                        application(Objects.requireNonNull(lock.branch().resource())),
                        Instant.ofEpochMilli(createdWallMillis), Math.max(0, nowWallMillis - createdWallMillis),
                        holder.isBlocked(), holder.isPaused()));
    }

    private Waiter waiter(LockListing.Waiter waiter) {
        Resource resource = waiter.request().resource();
        return new Waiter(waiter.transaction().gid(), waiter.request().branch().branchId(), application(resource),
                sample(resource.locks()), waiter.heldBy());
    }

    private Sample sample(RowLocks locks) {
        return new Sample(clip(locks.displayName()), locks.rows().size(),
                locks.rows().stream().limit(SAMPLE_ROWS).map(this::row).toList());
    }

    private LockedRow row(Row row) {
        return new LockedRow(clip(row.table()), showsKeys ? clip(row.key()) : null);
    }

    private static String application(Resource resource) {
        return clip(resource.client().application());
    }

    private static String clip(String text) {
        return text.codePointCount(0, text.length()) <= MAX_TEXT_CODE_POINTS
                ? text
                : text.substring(0, text.offsetByCodePoints(0, MAX_TEXT_CODE_POINTS)) + "...";
    }
}
