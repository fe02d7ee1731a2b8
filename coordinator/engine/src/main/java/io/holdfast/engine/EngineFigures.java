package io.holdfast.engine;

import io.holdfast.core.Healing;
import java.util.List;
import java.util.Map;

/**
 * The activity of an engine at one moment.
 *
 * @param healing what timers did since this process started
 */
public record EngineFigures(Transactions transactions, Storage storage, Calls calls, Healing healing) {

    /**
     * @param unfinished             unfinished transactions
     * @param maxUnfinished          their bound, over which begin is refused
     * @param needAttention          unfinished ones that an operator should look at
     * @param paused                 unfinished ones that are paused, including those that are held
     * @param held                   unfinished ones that are held after a restore
     * @param oldestUnfinishedMillis wall time since the first unfinished one without a wait or delay began; 0 if there is none
     * @param finishedKept           finished transactions still kept in memory
     * @param liveBytes              estimated bytes of unfinished transactions
     * @param maxLiveBytes           their bound, over which begin is refused
     * @param begun                  transactions ever created
     * @param lockedRows             rows that transactions have locked
     * @param waitingLockRequests    branches that wait for row locks
     */
    public record Transactions(int unfinished, int maxUnfinished, int needAttention, int paused, int held,
            long oldestUnfinishedMillis, int finishedKept, long liveBytes, long maxLiveBytes, long begun,
            int lockedRows,
            int waitingLockRequests) {}

    /**
     * @param sequence           last applied entry
     * @param waiting            commands that wait for the log
     * @param logFreeBytes       room left in the log
     * @param logReservedBytes   room in the log under which begin is refused
     * @param bytesSinceSnapshot bytes of the entries that are in no snapshot yet
     * @param storeFreeBytes     room left on the disk of the store
     * @param storeReservedBytes room there under which begin is refused
     * @param snapshots          since this process started
     * @param expired            finished transactions that retention has removed, since this process started
     * @param expiryAgeMillis    since retention last had nothing left to remove
     * @param restores           the number of restored backups from which the data descends
     */
    public record Storage(long sequence, int waiting, long logFreeBytes, long logReservedBytes, long bytesSinceSnapshot,
            long storeFreeBytes, long storeReservedBytes, long snapshots, long expired, long expiryAgeMillis,
            long restores) {

        public boolean restored() {
            return restores > 0;
        }
    }

    /**
     * @param inFlight         calls to participants under way
     * @param waitingForRoom   due calls that wait because too many others are under way
     * @param transactionsOwed transactions to which a call is owed
     * @param openTargets      participants whose breaker is open
     * @param started          since this process started
     * @param failed           without a definite answer, since this process started
     * @param unreachable      host and port of those participants; only some of them if they are many
     * @param branchBacklog    calls that wait for capacity or a connection, by branch name
     */
    public record Calls(int inFlight, int waitingForRoom, int transactionsOwed, long openTargets, long started,
            long failed, List<String> unreachable, Map<String, Integer> branchBacklog) {}
}
