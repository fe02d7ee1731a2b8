package io.holdfast.core;

import io.holdfast.api.State;
import io.holdfast.core.TimerWheel.Timer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * All transactions that the core knows, with their timers, counts and order. A command changes a transaction through a
 * {@link Draft} and {@link #commit}. Not thread-safe; owned by the core.
 */
final class TransactionTable {

    final Changes changes = new Changes();
    final LockIndex locks = new LockIndex();
    final RejectedMessages rejectedMessages = new RejectedMessages();

    private final Map<String, Live> byGid = new HashMap<>();
    /** Only transactions that have a business key. */
    private final Map<String, Live> byBusinessKey = new HashMap<>();
    private final CreationOrder byCreation = new CreationOrder();
    private final ArrayDeque<Live> finished = new ArrayDeque<>();
    private final TimerWheel timers = new TimerWheel();
    /** Unfinished transactions that have changed since the last snapshot. */
    private final ArrayList<Live> changedSinceSnapshot = new ArrayList<>();
    private ArrayList<Snapshot.Removed> removedSinceSnapshot = new ArrayList<>();

    private Limits limits = Limits.DEFAULT;
    private long sequence;
    private long nowMillis;
    private long wallMillis;
    private int unfinished;
    private int needAttention;
    private int paused;
    private int held;
    /** No unfinished transaction has a lower ordinal. */
    private long oldestFrom;
    /** The same for those without a planned wait. */
    private long oldestWithoutWaitFrom;
    private long liveBytes;
    private long finishedBytes;
    private long finishedOrdinals;
    private long evictedThrough;

    /** Starts an entry. */
    void begin(Entry entry) {
        Check.that(entry.sequence() == sequence + 1, "entry %s after %s", entry.sequence(), sequence);
        Check.that(entry.nowMillis() >= nowMillis, "time of entry %s went back", entry.sequence());
        sequence = entry.sequence();
        nowMillis = entry.nowMillis();
        wallMillis = entry.wallMillis();
        changes.begin(entry.commands().size());
    }

    /** The timers that are due at the time of this entry. */
    List<Timer> dueTimers() {
        return timers.advance(nowMillis);
    }

    /** Ends the entry. */
    Outcome end() {
        // Evicts only at the end, so that a gid names one transaction throughout an entry.
        evict();
        return changes.end(timers.nextWakeAtMillis());
    }

    @Nullable
    Live live(String gid) {
        return byGid.get(gid);
    }

    @Nullable
    Live liveOfKey(String businessKey) {
        return businessKey.isEmpty() ? null : byBusinessKey.get(businessKey);
    }

    Draft draft(Live live) {
        return new Draft(live.now, nowMillis, wallMillis);
    }

    /** Adds a new transaction. */
    Live create(Draft draft) {
        Live live = new Live(draft.freeze(), byCreation.nextOrdinal());
        byGid.put(live.now.gid(), live);
        indexKey(live);
        byCreation.add(live);
        unfinished++;
        changes.created(live);
        settle(live);
        return live;
    }

    private void indexKey(Live live) {
        String key = businessKey(live);
        if (!key.isEmpty()) {
            byBusinessKey.put(key, live);
        }
    }

    private static String businessKey(Live live) {
        return live.now.terms().attributes().businessKey();
    }

    void commit(Live live, Draft draft) {
        changes.touch(live);
        Transaction before = live.now;
        live.now = draft.freeze();
        locks.update(before, live);
        settle(live);
    }

    /** Updates everything that depends on the state of a transaction. */
    private void settle(Live live) {
        boolean ended = live.now.state().isFinished();
        long bytes = ended ? 0 : estimateBytes(live.now);
        liveBytes += bytes - live.liveBytes;
        live.liveBytes = bytes;
        timers.set(live.timer, wakeAt(live.now));
        countFlags(live, !ended);
        if (ended) {
            finish(live);
        } else if (live.changedIndex < 0) {
            live.changedIndex = changedSinceSnapshot.size();
            changedSinceSnapshot.add(live);
        }
    }

    private void countFlags(Live live, boolean isUnfinished) {
        boolean attention = isUnfinished && live.now.needsAttention();
        boolean isPaused = isUnfinished && live.now.isPaused();
        needAttention += (attention ? 1 : 0) - (live.countsAttention ? 1 : 0);
        paused += (isPaused ? 1 : 0) - (live.countsPaused ? 1 : 0);
        live.countsAttention = attention;
        live.countsPaused = isPaused;
        held += (live.now.isHeld() ? 1 : 0) - (live.countsHeld ? 1 : 0);
        live.countsHeld = live.now.isHeld();
        rejectedMessages.update(live);
    }

    private void finish(Live live) {
        unfinished--;
        live.finishedOrdinal = finishedOrdinals++;
        live.finishedSequence = sequence;
        keepFinished(live);
        changes.finished(new Finished(live.now, live.ordinal, live.finishedOrdinal, live.finishedSequence));
        if (live.changedIndex >= 0) {
            Live moved = changedSinceSnapshot.removeLast();
            if (moved != live) {
                changedSinceSnapshot.set(live.changedIndex, moved);
                moved.changedIndex = live.changedIndex;
            }
            live.changedIndex = -1;
        }
        if (live.inSnapshot) {
            live.inSnapshot = false;
            removedSinceSnapshot.add(new Snapshot.Removed(live.now, live.ordinal));
        }
    }

    private void keepFinished(Live live) {
        live.finishedBytes = recordBytes(live.now);
        finishedBytes += live.finishedBytes;
        finished.add(live);
    }

    private void evict() {
        while (finished.size() > limits.maxFinished() || finishedBytes > limits.maxFinishedBytes()) {
            Live oldest = finished.remove();
            finishedBytes -= oldest.finishedBytes;
            Check.that(oldest.now.state().isFinished(), "unfinished %s would be evicted", oldest.now.gid());
            byGid.remove(oldest.now.gid());
            byBusinessKey.remove(businessKey(oldest), oldest);
            byCreation.remove(oldest);
            evictedThrough = oldest.finishedSequence;
            changes.evict(oldest.now.gid());
        }
    }

    private static long wakeAt(Transaction transaction) {
        if (transaction.state().isFinished()) {
            return Long.MAX_VALUE;
        }
        long deadlineAt = transaction.terms().deadlineAtMillis();
        long decideAt = transaction.state().isUndecided() && !transaction.isHeld() && deadlineAt != 0
                ? deadlineAt
                : Long.MAX_VALUE;
        long wakeAt = Math.min(decideAt, attentionAt(transaction));
        for (Wait wait : transaction.isHeld() ? List.<Wait>of() : transaction.openWaits()) {
            wakeAt = wait.isTimed() ? Math.min(wakeAt, wait.untilMillis()) : wakeAt;
        }
        if (transaction.terms().kindTerms() instanceof KindTerms.Managed managed) {
            for (LockRequest request : managed.waiting()) {
                wakeAt = Math.min(wakeAt, request.untilMillis());
            }
        }
        return wakeAt;
    }

    /** When a transaction without progress needs attention. */
    static long attentionAt(Transaction transaction) {
        if (transaction.needsAttention() || transaction.isPaused() || transaction.isSuspended()) {
            return Long.MAX_VALUE;
        }
        long stillAt = transaction.progressAtMillis() + Core.ATTENTION_AFTER_MILLIS;
        if (transaction.isPrepared() && !LegacyKinds.isAnnotated(transaction.terms().attributes())) {
            // The owner is not late before its callback is due.
            return stillAt + Objects.requireNonNull(transaction.callback()).afterMillis();
        }
        return transaction.state() == State.TRYING
                ? Math.max(stillAt, transaction.heartbeatAtMillis() + Core.HEARTBEAT_COUNTS_MILLIS)
                : stillAt;
    }

    /** Estimated bytes of a transaction with its payloads. */
    static long estimateBytes(Transaction transaction) {
        long bytes = recordBytes(transaction);
        for (Branch branch : transaction.branches()) {
            bytes += branch.payloadBytes() + Math.max(0, branch.tryResultBytes());
        }
        return bytes;
    }

    /** Estimated bytes without the payloads, which a finished transaction no longer has. */
    private static long recordBytes(Transaction transaction) {
        Attributes attributes = transaction.terms().attributes();
        long bytes = 512 + attributes.customData().length() + attributes.businessKey().length()
                + attributes.traceparent().length();
        if (transaction.terms().kindTerms() instanceof KindTerms.Owned owned) {
            bytes += owned.callback().url().length() - LegacyKinds.duplicatedChars(attributes)
                    + (owned instanceof KindTerms.Workflow workflow ? workflow.result().length() : 0);
        }
        bytes += transaction.workflow().estimatedBytes();
        for (Attributes.Header header : attributes.headers()) {
            bytes += 64 + header.name().length() + header.value().length();
        }
        for (Attributes.Label label : attributes.labels()) {
            bytes += 64 + label.name().length() + label.value().length();
        }
        for (List<Integer> predecessors : transaction.terms().order().predecessors()) {
            bytes += 24 + 4L * predecessors.size();
        }
        for (Transaction.Audit line : transaction.audit()) {
            bytes += 96 + line.actor().length() + line.reason().length();
        }
        for (Branch branch : transaction.branches()) {
            bytes += 160 + branch.branchId().length() + branch.forwardUrl().length() + branch.backwardUrl().length();
            Resource resource = branch.resource();
            bytes += resource == null ? 0 : resource.estimatedBytes();
        }
        if (transaction.terms().kindTerms() instanceof KindTerms.Managed managed) {
            for (LockRequest request : managed.waiting()) {
                // It also occupies a queue for each row.
                bytes += 2 * request.resource().estimatedBytes() + request.branch().payload().sizeBytes();
            }
        }
        return bytes;
    }

    /** Number of transactions that a snapshot would write. */
    int changedSinceSnapshot() {
        return changedSinceSnapshot.size() + removedSinceSnapshot.size();
    }

    /** Takes a snapshot. The caller must store it or end the process. */
    Snapshot snapshot(long bootNumber, int activeVersion, List<StoredValue> values) {
        List<Unfinished> changed = new ArrayList<>(changedSinceSnapshot.size());
        for (Live live : changedSinceSnapshot) {
            live.changedIndex = -1;
            live.inSnapshot = true;
            changed.add(new Unfinished(live.now, live.ordinal));
        }
        changedSinceSnapshot.clear();
        changed.sort(Comparator.comparingLong(Unfinished::ordinal));
        List<Snapshot.Removed> removed = removedSinceSnapshot;
        removedSinceSnapshot = new ArrayList<>();
        return new Snapshot(new Snapshot.Header(sequence, nowMillis, wallMillis, bootNumber, activeVersion, limits,
                byCreation.nextOrdinal(), finishedOrdinals, finished.size(), evictedThrough, values),
                changed, removed);
    }

    /** Restores everything that a snapshot holds except its transactions. */
    void restore(Snapshot.Header header) {
        sequence = header.sequence();
        nowMillis = header.nowMillis();
        wallMillis = header.wallMillis();
        limits = header.limits();
        finishedOrdinals = header.finishedOrdinals();
        evictedThrough = header.evictedThrough();
        byCreation.skipTo(header.createdOrdinals());
        timers.advance(nowMillis);
    }

    /** Restores an unfinished transaction. */
    void restore(Unfinished from) {
        Check.that(!from.transaction().state().isFinished(), "the snapshot holds finished %s as unfinished",
                from.transaction().gid());
        Live live = restored(from.transaction(), from.ordinal());
        locks.update(null, live);
        live.inSnapshot = true;
        live.liveBytes = estimateBytes(live.now);
        liveBytes += live.liveBytes;
        timers.set(live.timer, wakeAt(live.now));
        countFlags(live, true);
        oldestFrom = Math.min(oldestFrom, live.ordinal);
        unfinished++;
    }

    /** Restores a finished transaction that the core had kept when the snapshot was taken; oldest first. */
    void restore(Finished from) {
        Check.that(finished.isEmpty() || finished.getLast().finishedOrdinal + 1 == from.finishedOrdinal(),
                "finished %s does not follow the one before", from.finishedOrdinal());
        Live live = restored(from.transaction(), from.ordinal());
        live.finishedOrdinal = from.finishedOrdinal();
        live.finishedSequence = from.finishedSequence();
        keepFinished(live);
    }

    private Live restored(Transaction transaction, long ordinal) {
        Live live = new Live(transaction, ordinal);
        Check.that(byGid.put(transaction.gid(), live) == null, "the snapshot holds %s twice", transaction.gid());
        indexKey(live);
        byCreation.restore(live);
        return live;
    }

    /** The first transaction at or after a position in the order of creation; null at the end. */
    @Nullable
    Live atOrAfter(long ordinal) {
        return byCreation.atOrAfter(ordinal);
    }

    /** The last transaction before a position in the order of creation; null if there is none. */
    @Nullable
    Live before(long ordinal) {
        return byCreation.before(ordinal);
    }

    List<String> gids() {
        return new ArrayList<>(byGid.keySet());
    }

    long sequence() {
        return sequence;
    }

    /** Logical time of the entry. */
    long nowMillis() {
        return nowMillis;
    }

    /** Wall time of the entry. */
    long wallMillis() {
        return wallMillis;
    }

    int unfinished() {
        return unfinished;
    }

    int needAttention() {
        return needAttention;
    }

    int paused() {
        return paused;
    }

    int held() {
        return held;
    }

    /** The oldest unfinished transaction; null if there is none. Skips each finished transaction only once. */
    @Nullable
    Live oldestUnfinished() {
        Live live = unfinished == 0 ? null : byCreation.atOrAfter(oldestFrom);
        while (live != null && live.now.state().isFinished()) {
            live = byCreation.atOrAfter(live.ordinal + 1);
        }
        oldestFrom = live == null ? byCreation.nextOrdinal() : live.ordinal;
        return live;
    }

    /** As {@link #oldestUnfinished}, without those that are old by design. */
    @Nullable
    Live oldestWithoutPlannedWait() {
        Live live = unfinished == 0 ? null : byCreation.atOrAfter(oldestWithoutWaitFrom);
        while (live != null && (live.now.state().isFinished() || live.now.hasPlannedWait())) {
            live = byCreation.atOrAfter(live.ordinal + 1);
        }
        oldestWithoutWaitFrom = live == null ? byCreation.nextOrdinal() : live.ordinal;
        return live;
    }

    long createdOrdinals() {
        return byCreation.nextOrdinal();
    }

    long finishedOrdinals() {
        return finishedOrdinals;
    }

    int finishedKept() {
        return finished.size();
    }

    long liveBytes() {
        return liveBytes;
    }

    /** Branches may exceed the limit of a begin by a quarter, so that accepted transactions can continue. */
    boolean isFullForBranches() {
        return liveBytes - limits.maxLiveBytes() >= limits.maxLiveBytes() / 4;
    }

    /** Incidents have a reserve beyond that of branches, because a transaction may need one to finish. */
    boolean isFullForIncidents() {
        return liveBytes - limits.maxLiveBytes() >= limits.maxLiveBytes() / 8 * 3;
    }

    long evictedThrough() {
        return evictedThrough;
    }

    long nextWakeAtMillis() {
        return timers.nextWakeAtMillis();
    }

    Limits limits() {
        return limits;
    }

    void limits(Limits now) {
        limits = now;
    }
}
