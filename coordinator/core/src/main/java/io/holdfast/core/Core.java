package io.holdfast.core;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Operation;
import io.holdfast.api.State;
import io.holdfast.core.Outcome.Obligation;
import io.holdfast.core.TimerWheel.Timer;
import io.holdfast.core.lock.LockHolder;
import io.holdfast.core.lock.RowLocks;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The transaction state machine. {@link #step} applies one entry and returns its effects; no other method changes
 * state.
 * <p>
 * Not thread-safe: one thread owns it. The records that it returns are immutable and may go to other threads.
 * <p>
 * The core applies the commands of an entry in order, then the timers that are due at its time. It keeps no list of
 * owed calls: they follow from the state ({@link #forEachObligation}), and {@link #step} reports the difference that
 * the entry made. A restart replays entries and drops their outcomes; it then owes exactly what the last state says.
 */
public final class Core {

    /** The rules by which this build applies entries. */
    public static final int VERSION = 10;

    /** The rules of a log that activates none: those before there were others. */
    private static final int FIRST_VERSION = 1;

    /** An unfinished transaction without progress for this time is marked for attention (logical milliseconds). */
    public static final long ATTENTION_AFTER_MILLIS = 120_000;

    /** An undecided transaction is not marked while its last heartbeat is younger than this (logical milliseconds). */
    public static final long HEARTBEAT_COUNTS_MILLIS = 30_000;

    private final TransactionTable ledger = new TransactionTable();
    private final CallerCommands caller = new CallerCommands(ledger);
    private final Bindings bindings = new Bindings(ledger);
    private final OwnerCommands owner = new OwnerCommands(ledger);
    private final WorkflowSteps steps = new WorkflowSteps(ledger);
    private final WorkflowCommands workflows = new WorkflowCommands(ledger);
    private final CallCommands call = new CallCommands(ledger);
    private final OperatorCommands operator = new OperatorCommands(ledger);
    private final Holds holds = new Holds(ledger);
    private final LockQueue lockQueue = new LockQueue(ledger);
    private final ResourceCommands resources = new ResourceCommands(ledger, lockQueue);
    private final ValueTable values = new ValueTable(ledger);

    private long bootNumber;
    private int activeVersion = FIRST_VERSION;
    private long timersFired;
    private long deadlinesPassed;
    private long foundStuck;

    /**
     * Applies one entry.
     *
     * @throws IllegalStateException if the entry is out of order or an invariant breaks: a bug, after which this object must
     *                               not be used any more
     */
    public Outcome step(Entry entry) {
        ledger.begin(entry);
        for (Command command : entry.commands()) {
            ledger.changes.reply(apply(command));
            lockQueue.settle();
        }
        for (Timer timer : ledger.dueTimers()) {
            fire(timer);
            lockQueue.settle();
        }
        return ledger.end();
    }

    private @Nullable Reply kindRefusal(Command.OfKind command) {
        if (activeVersion < KindTerms.SINCE_VERSION) {
            return command instanceof Command.OfOwner
                    ? Reply.refused(ErrorCode.UNSUPPORTED, "the active rules do not support this command", null)
                    : null;
        }
        Live live = ledger.live(command.gid());
        return live == null ? null : KindCheck.refusal(command, live.now);
    }

    private Reply apply(Command command) {
        Reply refusal = command instanceof Command.OfKind ofKind ? kindRefusal(ofKind) : null;
        if (refusal == null) {
            refusal = holds.refusal(command);
        }
        if (refusal != null) {
            return refusal;
        }
        return switch (command) {
            case Command.Begin begin -> caller.begin(begin);
            case Command.Register register -> caller.register(register);
            case Command.Bind bind -> bindings.bind(bind, activeVersion);
            case Command.Decide decide -> caller.decide(decide);
            case Command.Prepare prepare -> owner.prepare(prepare, activeVersion);
            case Command.Resolve resolve -> owner.resolve(resolve);
            case Command.RecordStep record -> steps.record(record);
            case Command.OfWorkflow ofWorkflow -> workflows.apply(ofWorkflow, activeVersion);
            case Command.OfResources ofResources -> activeVersion < Resource.SINCE_VERSION
                    ? Reply.refused(ErrorCode.UNSUPPORTED, "the active rules do not support this command", null)
                    : resources.apply(ofResources);
            case Command.Answered answered -> call.answered(answered, activeVersion);
            case Command.AttemptFailed failed -> call.attemptFailed(failed);
            case Command.ErrorNoted noted -> call.errorNoted(noted);
            case Command.WaitPlanned planned -> call.waitPlanned(planned, activeVersion);
            case Command.AttentionNeeded needed -> call.attentionNeeded(needed);
            case Command.Heartbeat beat -> caller.heartbeat(beat);
            case Command.Operate operate -> operator.operate(operate, activeVersion);
            case Command.Boot boot -> boot(boot);
            case Command.Activate activate -> activate(activate);
            case Command.HoldUnfinished hold -> holds.holdUnfinished(activeVersion);
            case Command.PutValue put -> values.put(put, activeVersion);
        };
    }

    private Reply boot(Command.Boot boot) {
        Check.that(boot.bootNumber() > bootNumber, "boot number %s after %s", boot.bootNumber(), bootNumber);
        bootNumber = boot.bootNumber();
        ledger.limits(boot.limits());
        return new Reply.Noted();
    }

    private Reply activate(Command.Activate activate) {
        Check.that(activate.version() <= VERSION, "core version %s is newer than this build's %s", activate.version(),
                VERSION);
        // Newer rules stay: a leader may order an activation that another one has logged before.
        activeVersion = Math.max(activeVersion, activate.version());
        caller.activate(activeVersion);
        return new Reply.Noted();
    }

    /**
     * Decides the transaction if its deadline has passed, or marks it for attention if it made no progress for too
     * long.
     */
    private void fire(Timer timer) {
        Live live = ledger.live(timer.gid);
        if (live == null || live.now.state().isFinished()) {
            return;
        }
        timersFired++;
        Transaction transaction = live.now;
        Draft draft = ledger.draft(live);
        WorkflowCommands.expire(transaction, draft, ledger.nowMillis());
        LockQueue.expire(draft, ledger.nowMillis());
        boolean knowsKinds = activeVersion >= KindTerms.SINCE_VERSION;
        if (knowsKinds && transaction.isPrepared()) {
            // Earlier rules gave messages a deadline, but only the owner decides.
            draft.terms = draft.terms.withoutDeadline();
        }
        long deadlineAt = draft.terms.deadlineAtMillis();
        if (transaction.state().isUndecided() && !transaction.isHeld() && deadlineAt != 0
                && deadlineAt <= ledger.nowMillis()) {
            deadlinesPassed++;
            draft.apply(Event.DEADLINE_PASSED,
                    "Timeout after " + seconds(transaction.terms().deadlineMillis()) + " seconds");
        } else if (knowsKinds && transaction.terms().dueWallMillis() != 0
                && transaction.terms().dueWallMillis() + ATTENTION_AFTER_MILLIS > ledger.wallMillis()) {
            draft.expectProgressIn(transaction.terms().dueWallMillis() - ledger.wallMillis());
        } else if (TransactionTable.attentionAt(transaction) <= ledger.nowMillis()) {
            foundStuck++;
            draft.needAttention(silence(transaction));
        }
        ledger.commit(live, draft);
    }

    /** Counts of what timers did since this object was created. They are not part of the state. */
    public Healing healing() {
        return new Healing(timersFired, deadlinesPassed, foundStuck);
    }

    private static String silence(Transaction transaction) {
        String progress = "no progress for " + ATTENTION_AFTER_MILLIS / 1_000 + " seconds";
        return transaction.state() == State.TRYING && transaction.heartbeatAtMillis() != 0
                ? progress + " and no heartbeat for " + HEARTBEAT_COUNTS_MILLIS / 1_000 + " seconds"
                : progress;
    }

    private static String seconds(long millis) {
        return millis % 1_000 == 0
                ? Long.toString(millis / 1_000)
                : millis / 1_000 + "." + String.valueOf(1_000 + millis % 1_000).substring(1);
    }

    /** Visits all owed calls in the order of creation. A dispatcher starts from them after a restart. */
    public void forEachObligation(Consumer<Obligation> visitor) {
        for (Live live = ledger.atOrAfter(0); live != null; live = ledger.atOrAfter(live.ordinal + 1)) {
            if (Owed.isCalledBack(live.now)) {
                visitor.accept(Obligation.callback(live.now));
            }
            Operation operation = live.now.state().operation();
            for (int i = 0; operation != null && i < live.now.branches().size(); i++) {
                if (Owed.isCalled(live.now, i, operation)) {
                    visitor.accept(new Obligation(live.now, i, operation));
                }
            }
        }
    }

    /** Visits transactions in the order of creation, from a position on, until {@code visitor} returns false. */
    public void forEach(long fromOrdinal, Visitor visitor) {
        Live live = ledger.atOrAfter(fromOrdinal);
        while (live != null && visitor.visit(live.ordinal, live.now)) {
            live = ledger.atOrAfter(live.ordinal + 1);
        }
    }

    /** As {@link #forEach}, from the newest to the oldest, starting before a position. */
    public void forEachBackwards(long beforeOrdinal, Visitor visitor) {
        Live live = ledger.before(beforeOrdinal);
        while (live != null && visitor.visit(live.ordinal, live.now)) {
            live = ledger.before(live.ordinal);
        }
    }

    /** Receives one transaction; returns whether to continue. */
    public interface Visitor {
        boolean visit(long ordinal, Transaction transaction);
    }

    /** The transaction, unfinished or finished and not yet evicted; null if unknown. */
    public @Nullable Transaction find(String gid) {
        Live live = ledger.live(gid);
        return live == null ? null : live.now;
    }

    /** The position of a transaction in the order of creation; -1 if {@link #find} does not find it. */
    public long ordinal(String gid) {
        Live live = ledger.live(gid);
        return live == null ? -1 : live.ordinal;
    }

    /** The transaction that has this business key; null if the core knows none. */
    public @Nullable Transaction findByBusinessKey(String businessKey) {
        Live live = ledger.liveOfKey(businessKey);
        return live == null ? null : live.now;
    }

    /** The transactions other than {@code gid} that hold any of these rows. */
    public List<LockHolder> lockHolders(String gid, RowLocks rows) {
        return ledger.locks.table.holders(gid, rows);
    }

    /** @param most the maximum number of listed transactions */
    public LockSummary locks(int most) {
        return ledger.locks.summary(most);
    }

    /** Stored values of a namespace in the order of their keys, from {@code firstKey} on. */
    public List<StoredValue> values(String namespace, String firstKey, int most) {
        return values.from(namespace, firstKey, most);
    }

    /**
     * Takes a snapshot of the state after the last entry: the changes since the last snapshot. The caller must store it
     * or end the process, because the next snapshot builds on it.
     */
    public Snapshot snapshot() {
        return ledger.snapshot(bootNumber, activeVersion, values.all());
    }

    /** Transactions that a snapshot would write now. */
    public int changedSinceSnapshot() {
        return ledger.changedSinceSnapshot();
    }

    /** Begins the restoration of a state from a snapshot; {@link Restoration#core} ends it. */
    public static Restoration restore(Snapshot.Header header) {
        return new Restoration(header);
    }

    /** Rebuilds a core from a snapshot and the archive. Not thread-safe. */
    public static final class Restoration {

        private final Core core = new Core();
        private final Snapshot.Header header;

        private Restoration(Snapshot.Header header) {
            this.header = header;
            core.bootNumber = header.bootNumber();
            core.activate(new Command.Activate(header.activeVersion()));
            core.ledger.restore(header);
            header.values().forEach(core.values::add);
        }

        /** Adds an unfinished transaction, in any order. */
        public void unfinished(Unfinished transaction) {
            core.ledger.restore(transaction);
        }

        /**
         * Adds one of the last {@link Snapshot.Header#finishedKept} finished transactions, in the order of finishing.
         */
        public void finished(Finished transaction) {
            core.ledger.restore(transaction);
        }

        /**
         * Returns the complete core.
         *
         * @throws IllegalStateException if finished transactions are missing
         */
        public Core core() {
            Check.that(core.finishedKept() == header.finishedKept(),
                    "the snapshot kept %s finished transactions, restored %s",
                    header.finishedKept(), core.finishedKept());
            return core;
        }
    }

    /** How many transactions ever finished; the last {@link #finishedKept} of them are kept. */
    public long finishedOrdinals() {
        return ledger.finishedOrdinals();
    }

    /** How many transactions were ever created. */
    public long createdOrdinals() {
        return ledger.createdOrdinals();
    }

    /** Sequence of the last applied entry. */
    public long sequence() {
        return ledger.sequence();
    }

    /** Logical time of the last applied entry. */
    public long nowMillis() {
        return ledger.nowMillis();
    }

    /** Wall time of the last applied entry. */
    public long wallMillis() {
        return ledger.wallMillis();
    }

    /** Number of the last boot; 0 for a new log. */
    public long bootNumber() {
        return bootNumber;
    }

    public int activeVersion() {
        return activeVersion;
    }

    /** Unfinished transactions. */
    public int unfinished() {
        return ledger.unfinished();
    }

    /** Unfinished transactions that need an operator's attention. */
    public int needAttention() {
        return ledger.needAttention();
    }

    /** Unfinished transactions that are paused, including those that are held. */
    public int paused() {
        return ledger.paused();
    }

    /** Unfinished transactions that are held after a restore. */
    public int held() {
        return ledger.held();
    }

    /** When the first unfinished transaction without a wait or delay was created, in wall time; 0 if there is none. */
    public long oldestUnfinishedWallMillis() {
        Live oldest = ledger.oldestWithoutPlannedWait();
        return oldest == null ? 0 : oldest.now.terms().createdWallMillis();
    }

    /** Finished transactions still kept. */
    public int finishedKept() {
        return ledger.finishedKept();
    }

    /** Estimated bytes of unfinished transactions with their payloads. */
    public long liveBytes() {
        return ledger.liveBytes();
    }

    /** The entry in which the last evicted transaction finished; 0 for none. */
    public long evictedThrough() {
        return ledger.evictedThrough();
    }

    public Limits limits() {
        return ledger.limits();
    }

    /** When the next timer is due, in logical time; {@link Long#MAX_VALUE} for none. */
    public long nextWakeAtMillis() {
        return ledger.nextWakeAtMillis();
    }

    /** A hash over the whole state in canonical order: equal for equal entries, in every process. */
    public String stateHash() {
        return StateHash.of(this, ledger, values.all());
    }
}
