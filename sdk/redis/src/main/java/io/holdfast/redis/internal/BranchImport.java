package io.holdfast.redis.internal;

import io.holdfast.client.internal.participant.BranchScope;
import io.lettuce.core.KeyScanCursor;
import io.lettuce.core.RedisFuture;
import io.lettuce.core.ScanArgs;
import io.lettuce.core.cluster.api.async.RedisClusterAsyncCommands;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Copies the branches and marks that Redis has into the log, because the log of their writer may never be used again. Thread-safe. */
final class BranchImport {

    private static final Logger LOG = LoggerFactory.getLogger(BranchImport.class);
    private static final int PAGE_KEYS = 1_000;
    private static final int MAX_PAGES = 50;

    private final RedisLink redis;
    private final ChangeLog log;
    private final Set<String> sources = new HashSet<>();
    /** By the key of each branch, the state that was copied. Holds the keys of two full scans at most. */
    private final Map<String, String> copied = new HashMap<>();
    private boolean isTruncated;

    BranchImport(RedisLink redis, ChangeLog log) {
        this.redis = redis;
        this.log = log;
    }

    /**
     * Copies again only if the previous writer has gone on since, as it does during a rolling deployment.
     *
     * @param source   the session of the previous writer; empty if it is unknown
     * @param branches the keys of the latest branches of the account that is taken over
     */
    synchronized void copy(String source, Set<String> branches) throws IOException {
        if (sources.contains(source) && (isTruncated || copied.keySet().containsAll(branches))) {
            return;
        }
        if (copied.size() > PAGE_KEYS * MAX_PAGES) {
            // The scan then writes lines that the log already has, which changes nothing.
            copied.clear();
        }
        RedisClusterAsyncCommands<String, String> commands = redis.commands();
        ScanArgs filter = ScanArgs.Builder.matches(Keys.ALL).limit(PAGE_KEYS);
        KeyScanCursor<String> page = RedisLink.await(commands.scan(filter), RedisLink.PATIENCE);
        copy(commands, page.getKeys());
        for (int pages = 1; !page.isFinished() && pages < MAX_PAGES; pages++) {
            page = RedisLink.await(commands.scan(page, filter), RedisLink.PATIENCE);
            copy(commands, page.getKeys());
        }
        isTruncated = !page.isFinished();
        if (isTruncated) {
            LOG.atWarn().addKeyValue("keys", PAGE_KEYS * MAX_PAGES)
                    .log("Redis has too many keys to copy all branches of"
                            + " the previous instance into this log; keep its folder until its transactions have finished");
        }
        sources.add(source);
    }

    synchronized boolean has(String branch) {
        return copied.containsKey(branch);
    }

    private void copy(RedisClusterAsyncCommands<String, String> commands, List<String> keys) throws IOException {
        Map<Change, RedisFuture<String>> values = new LinkedHashMap<>();
        for (String key : keys) {
            Change line = Keys.parse(key);
            if (line != null) {
                values.put(line, line.kind() == Change.Kind.BRANCH ? commands.hget(key, "state") : commands.get(key));
            }
        }
        for (Map.Entry<Change, RedisFuture<String>> entry : values.entrySet()) {
            Change line = entry.getKey();
            String value = RedisLink.await(entry.getValue(), RedisLink.PATIENCE);
            if (value != null && (line.kind() != Change.Kind.BRANCH
                    || !value.equals(copied.get(BranchScope.keyOf(line.subject(), line.key()))))) {
                log.write(new Change(line.kind(), line.subject(), line.key(), value));
                if (line.kind() == Change.Kind.BRANCH) {
                    copied.put(BranchScope.keyOf(line.subject(), line.key()), value);
                }
            }
        }
    }
}
