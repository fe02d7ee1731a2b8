package io.holdfast.move;

import io.holdfast.migration.MigrationException;
import io.holdfast.migration.dtm.DtmOutcome;
import io.holdfast.migration.dtm.MigrationApi;
import io.holdfast.migration.dtm.RecentTransactions;
import io.holdfast.migration.json.JsonCodec;
import io.holdfast.move.dtm.ShadowedGids;
import io.holdfast.router.engine.EngineException;
import io.holdfast.router.internal.dtm.DtmClient;
import io.holdfast.router.internal.dtm.DtmStore;
import io.holdfast.router.internal.dtm.DtmTransaction;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Copies the outcomes of an idle dtm to Holdfast, which would otherwise run a retry of their gids again. Idempotent; not thread-safe. */
final class OutcomeCopy {

    private static final Logger LOG = LoggerFactory.getLogger(OutcomeCopy.class);
    /** About 200 outcomes, which a busy server records well within the request timeout. */
    private static final int BATCH_CHARS = 32 << 10;
    private static final int PROGRESS_INTERVAL = 100_000;
    static final int MAX_CONFLICTS = 10_000;

    /**
    * @param conflicts the gids that belong to other transactions on a target
    * @param shadowed the {@linkplain ShadowedGids gids whose outcome dtm may have reported wrongly}
    */
    record Result(long copied, long expired, Set<String> conflicts, Set<String> shadowed) {}

    private final DtmClient source;
    private final List<DtmClient> targets;
    private long copied;
    private long expired;
    private long retentionMillis;
    private final Set<String> conflicts = new TreeSet<>();
    private final Set<String> shadowed = new TreeSet<>();

    OutcomeCopy(DtmClient source, List<DtmClient> targets) {
        this.source = source;
        this.targets = List.copyOf(targets);
    }

    /**
     * Copies the outcomes within the targets' retention period.
     *
     * @throws MigrationException if the source is still in use
     */
    Result run() throws EngineException {
        long started = System.nanoTime();

        for (DtmClient target : targets) {
            retentionMillis = Math.max(retentionMillis,
                    new MigrationApi(target).recordOutcomes(List.of(), true).retentionMillis());
        }
        // A transaction of any age may have ended recently.
        copyWithin(Long.MAX_VALUE);
        long before = copied;
        // A list omits transactions that begin while it is read. The margin covers timestamps in whole seconds.
        copyWithin(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - started) + 2_000);
        if (copied > before) {
            throw new MigrationException("transactions began on " + source.url()
                    + " while its outcomes were copied. Stop its callers and run the command again");
        }
        return new Result(copied, expired, conflicts, shadowed);
    }

    private void copyWithin(long ageMillis) throws EngineException {
        RecentTransactions recent = new RecentTransactions(source, ageMillis);
        List<DtmOutcome> batch = new ArrayList<>();
        boolean isBolt = source.store() == DtmStore.BOLT;
        ShadowedGids prefixes = new ShadowedGids();
        int chars = 0;
        long read = 0;
        long nowMillis = source.nowMillis();
        while (recent.hasNext()) {
            for (DtmTransaction one : recent.next()) {
                if (one.isOpen()) {
                    throw new MigrationException("transaction " + one.gid() + " is unfinished on " + source.url()
                            + ". Let it finish and run the command again");
                }
                if (isBolt && shadowed.size() < MAX_CONFLICTS) {
                    shadowed.addAll(prefixes.shadowedBy(one));
                }
                long sinceEnd = Math.max(0, nowMillis - DtmTransaction.epochMillis(one.updateTime()).orElse(nowMillis));
                if (sinceEnd >= retentionMillis) {
                    expired++;
                    continue;
                }
                batch.add(DtmOutcome.of(one, sinceEnd));
                chars += JsonCodec.write(batch.getLast()).length();
                if (chars >= BATCH_CHARS) {
                    send(batch);
                    batch.clear();
                    chars = 0;
                }
                if (++read % PROGRESS_INTERVAL == 0) {
                    LOG.info("read {} outcomes from {}", read, source.url());
                }
            }
        }
        if (!batch.isEmpty()) {
            send(batch);
        }
    }

    /** dtm reports a transaction that was taken over as failed. No target may record that, including those that did not receive it. */
    private void send(List<DtmOutcome> batch) throws EngineException {
        Set<String> kept = new HashSet<>();
        if (targets.size() > 1) {
            for (DtmClient target : targets) {
                kept.addAll(new MigrationApi(target).recordOutcomes(batch, true).kept());
            }
        }
        List<DtmOutcome> outcomes = batch.stream().filter(outcome -> !kept.contains(outcome.gid())).toList();
        long most = 0;
        for (DtmClient target : targets) {
            DtmOutcome.Receipt receipt = new MigrationApi(target).recordOutcomes(outcomes, false);
            most = Math.max(most, receipt.copied());
            receipt.conflicts().stream().limit(MAX_CONFLICTS - conflicts.size()).forEach(conflicts::add);
        }
        copied += most;
    }
}
