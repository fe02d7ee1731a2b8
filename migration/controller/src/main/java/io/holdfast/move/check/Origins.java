package io.holdfast.move.check;

import io.holdfast.migration.settings.Settings;
import io.holdfast.move.dtm.Flows;
import io.holdfast.router.engine.EngineException;
import io.holdfast.router.internal.dtm.DtmClient;
import io.holdfast.router.internal.dtm.DtmDetails;
import io.holdfast.router.internal.dtm.DtmTransaction;
import io.holdfast.router.internal.journal.JournalId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Finds out which transactions without a row need one. Several services share an engine, and old rows are deleted. For one thread. */
public final class Origins implements Checker.Missing {

    private static final int HASH_CHARS = 16;
    private static final int MOST_FLOWS = 1_000;
    private static final long AGAIN_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long SAMPLE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** Hears of transactions that came without the library. */
    public interface BypassListener {
        void seen(String flow, long agoMillis);
    }

    private final DtmClient engine;
    private final String service;
    private final String upstream;
    private final List<String> flows;
    private final long keepMillis;
    private final BypassListener bypassing;
    private final Map<String, Long> seenNanos = new HashMap<>();
    private final Set<String> deferred = new HashSet<>();
    private long sampledNanos = System.nanoTime() - SAMPLE_NANOS;

    /**
     * @param upstream  name of the engine in the journal
     * @param flows     paths of the first steps that belong to the service
     * @param bypassing hears of transactions that came without the library
     */
    public Origins(DtmClient engine, Settings settings, String upstream, List<String> flows,
            BypassListener bypassing) {
        this.engine = engine;
        this.service = settings.service();
        this.upstream = upstream;
        this.flows = List.copyOf(flows);
        this.keepMillis = settings.keep().toMillis();
        this.bypassing = bypassing;
    }

    @Override
    public OptionalLong ageMillis(String gid) throws EngineException {
        boolean isOwn = isOwn(service, upstream, gid);
        if (!isOwn && flows.isEmpty() && !isSample()) {
            return OptionalLong.empty();
        }
        DtmDetails found = engine.query(gid);
        if (!found.isKnown() || Flows.isBlockedGid(found)) {
            return OptionalLong.empty();
        }
        // Its row cannot have been deleted by its age: the transaction may have begun later than the row.
        long agoMillis = agoMillis(found.transaction(), engine.nowMillis());
        if (agoMillis >= keepMillis / 2) {
            return OptionalLong.empty();
        }
        String flow = Flows.of(found);
        if (!isOwn && flow.isEmpty() && found.transaction().status().equals("prepared")) {
            deferred.add(gid);
        }
        if (!isOwn && !flow.isEmpty()) {
            see(flow, agoMillis);
        }
        return isOwn || Flows.match(found, flows) ? OptionalLong.of(agoMillis) : OptionalLong.empty();
    }

    @Override
    public Set<String> takeDeferred() {
        Set<String> gids = Set.copyOf(deferred);
        deferred.clear();
        return gids;
    }

    /** Without a list of flows each transaction of other services would cost a question. */
    private boolean isSample() {
        long now = System.nanoTime();
        boolean isSample = now - sampledNanos >= SAMPLE_NANOS;
        if (isSample) {
            sampledNanos = now;
        }
        return isSample;
    }

    private void see(String flow, long agoMillis) {
        // Some paths contain ids.
        String known = seenNanos.size() < MOST_FLOWS || seenNanos.containsKey(flow) ? flow : "and more";
        long now = System.nanoTime();
        Long before = seenNanos.get(known);
        if (before == null || now - before > AGAIN_NANOS) {
            seenNanos.put(known, now);
            bypassing.seen(known, agoMillis);
        }
    }

    /**
     * Whether the router of this service has made the gid, as far as its name proves it: for short ids of requests without a merchant. The
     * router of another service makes gids of the same form.
     */
    static boolean isOwn(String service, String upstream, String gid) {
        String name = gid.substring(gid.indexOf(':') + 1);
        int end = name.length() - HASH_CHARS - 1;
        int begin = upstream.length() + 1;
        return end > begin && name.startsWith(upstream + "-") && name.charAt(end) == '-'
                && JournalId.hash(service + "\n\n" + name.substring(begin, end)).equals(name.substring(end + 1));
    }

    /** 0 if the engine does not tell its age. */
    private static long agoMillis(DtmTransaction transaction, long nowMillis) {
        return Math.max(0, nowMillis - transaction.begunMillis().orElse(nowMillis));
    }
}
