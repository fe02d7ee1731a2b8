package io.holdfast.ingress.rest;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.admin.lock.LockListing;
import io.holdfast.core.LockSummary;
import io.holdfast.core.Resource;
import io.holdfast.core.Transaction;
import io.holdfast.core.lock.Row;
import io.holdfast.core.lock.RowLocks;
import io.holdfast.protocol.Answers;
import java.util.Objects;

/**
 * Resources and row locks in the JSON of this interface.
 *
 * @param showsKeys false to omit the primary keys, which are business data
 */
record LockJson(boolean showsKeys) {

    /** A branch can lock 300,000 rows. */
    private static final int SAMPLE_ROWS = 10;
    /** A client can send a name or key of several megabytes. */
    private static final int MAX_TEXT_CODE_POINTS = 512;

    ObjectNode resource(Resource resource) {
        ObjectNode json = Answers.object().put("type", resource.type().wireName()).put("id", clip(resource.id()))
                .put("application", clip(resource.client().application()))
                .put("client", resource.client().host() + ":" + resource.client().port());
        if (resource.hasFailed()) {
            json.put("failed", true);
        }
        if (!resource.locks().rows().isEmpty()) {
            json.set("locks", sample(resource.locks()));
        }
        return json;
    }

    private ObjectNode sample(RowLocks locks) {
        ObjectNode json = Answers.object().put("database", clip(locks.displayName())).put("count", locks.rows().size());
        ArrayNode rows = json.putArray("rows");
        locks.rows().stream().limit(SAMPLE_ROWS).forEach(row -> putRow(rows.addObject(), row));
        return json;
    }

    private void putRow(ObjectNode json, Row row) {
        json.put("table", clip(row.table()));
        if (showsKeys) {
            json.put("key", clip(row.key()));
        }
    }

    ObjectNode listing(LockSummary summary, LockListing listing, long nowWallMillis) {
        ObjectNode json = Answers.object().put("lockedRows", summary.lockedRows())
                .put("waitingRequests", summary.waitingRequests()).put("complete", listing.complete());
        ArrayNode locks = json.putArray("locks");
        for (LockListing.Lock lock : listing.locks()) {
            ObjectNode one = locks.addObject().put("database", clip(lock.row().database()));
            putRow(one, lock.row().row());
            one.set("holder", holder(lock, nowWallMillis));
        }
        ArrayNode waiting = json.putArray("waiting");
        for (LockListing.Waiter waiter : listing.waiting()) {
            Resource resource = waiter.request().resource();
            ObjectNode one = waiting.addObject().put("gid", waiter.transaction().gid())
                    .put("branchId", waiter.request().branch().branchId())
                    .put("application", clip(resource.client().application()));
            one.set("locks", sample(resource.locks()));
            waiter.heldBy().forEach(one.putArray("heldBy")::add);
        }
        return json;
    }

    private static ObjectNode holder(LockListing.Lock lock, long nowWallMillis) {
        Transaction holder = lock.holder();
        long createdWallMillis = holder.terms().createdWallMillis();
        return Answers.object().put("gid", holder.gid()).put("branchId", lock.branch().branchId())
                .put("state", holder.state().name())
                .put("application", clip(Objects.requireNonNull(lock.branch().resource()).client().application()))
                .put("createdAt", Times.text(createdWallMillis))
                .put("ageMillis", Math.max(0, nowWallMillis - createdWallMillis)).put("blocked", holder.isBlocked())
                .put("paused", holder.isPaused());
    }

    private static String clip(String text) {
        return text.codePointCount(0, text.length()) <= MAX_TEXT_CODE_POINTS
                ? text
                : text.substring(0, text.offsetByCodePoints(0, MAX_TEXT_CODE_POINTS)) + "...";
    }
}
