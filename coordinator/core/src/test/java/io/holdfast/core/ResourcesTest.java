package io.holdfast.core;

import static io.holdfast.core.Scenario.GID;
import static io.holdfast.core.Scenario.assertChanged;
import static io.holdfast.core.Scenario.assertRefused;
import static io.holdfast.core.Scenario.assertUnchanged;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Decision;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.Mode;
import io.holdfast.api.Operation;
import io.holdfast.api.State;
import io.holdfast.api.TransactionKind;
import io.holdfast.core.lock.LockHolder;
import io.holdfast.core.lock.Row;
import io.holdfast.core.lock.RowLocks;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Transactions whose branches are resources: row locks, their queue, and the order of phase 2. */
class ResourcesTest {

    private static final int WAIT_MILLIS = 100;
    private static final ResourceClient CLIENT = new ResourceClient("shop", "", "10.0.0.1", 4711);

    private final Scenario s = new Scenario();
    private int branches;

    @BeforeEach
    void beginThree() {
        s.apply(new Command.Activate(Core.VERSION));
        List.of(GID, "second", "third").forEach(gid -> begin(gid, new KindTerms.Managed(false)));
    }

    private Reply begin(String gid, KindTerms terms) {
        return s.apply(new Command.Begin(gid, Mode.TCC, terms instanceof KindTerms.Managed ? 60_000 : 0,
                CallPolicy.NATIVE, SagaOrder.SEQUENTIAL, Attributes.NONE, List.of(), Scenario.CERTAIN).as(terms));
    }

    private static RowLocks rows(String database, String... keys) {
        return new RowLocks(database, List.of(), Stream.of(keys).map(key -> new Row("stock", key)).toList());
    }

    private Command.Enlist enlist(String gid, ResourceType type, String id, RowLocks locks) {
        return new Command.Enlist(gid, new BranchSpec("b" + branches++, "seata:x", "seata:x", Payload.EMPTY),
                new Resource(type, id, CLIENT, locks, false), WAIT_MILLIS);
    }

    private Reply lock(String gid, RowLocks locks) {
        return s.apply(enlist(gid, ResourceType.AT, locks.database(), locks));
    }

    private Reply lock(String gid, String... keys) {
        return lock(gid, rows("db", keys));
    }

    private void add(String gid, ResourceType type, String id) {
        assertChanged(s.apply(enlist(gid, type, id, RowLocks.NONE)));
    }

    private Reply conclude(String gid, Decision decision) {
        return s.apply(new Command.Conclude(gid, decision));
    }

    private List<String> holdersOf(String key) {
        return s.core.lockHolders("", rows("db", key)).stream().map(LockHolder::gid).toList();
    }

    @Test
    void locksAreGrantedInTheOrderOfArrivalWhenTheirHolderCommits() {
        lock(GID, "1");
        lock("second", "1", "2");
        lock("third", "2");
        assertThat(holdersOf("2")).as("all or none, and no overtaking").isEmpty();

        conclude(GID, Decision.CONFIRM);
        assertThat(holdersOf("1")).containsExactly("second");
        assertThat(s.transaction("third").branches()).isEmpty();
        conclude("second", Decision.CONFIRM);
        assertThat(holdersOf("2")).containsExactly("third");
        assertThat(s.core.locks(9).waitingRequests()).isZero();
    }

    @Test
    void theHolderPassesTheQueueOfItsOwnRow() {
        lock(GID, "1");
        lock("second", "1");
        lock(GID, "1");
        assertThat(s.transaction().branches()).hasSize(2);
    }

    @Test
    void otherDatabasesAreIndependentUnlessTheyAreAliases() {
        lock(GID, "1");
        lock("second", rows("other", "1"));
        lock("third", new RowLocks("proxy", List.of("db"), List.of(new Row("stock", "1"))));
        assertThat(s.transaction("second").branches()).hasSize(1);
        assertThat(s.transaction("third").lockRequests()).hasSize(1);
        conclude(GID, Decision.CONFIRM);
        assertThat(s.transaction("third").branches()).hasSize(1);
    }

    @Test
    void aWaitingRequestKeepsItsLimitedPayload() {
        lock(GID, "1");
        Resource resource = new Resource(ResourceType.AT, "db", CLIENT, rows("db", "1"), false);
        Payload largest = Payload.of(new byte[LockRequest.MAX_PAYLOAD_BYTES]);
        Payload oversized = Payload.of(new byte[LockRequest.MAX_PAYLOAD_BYTES + 1]);
        assertRefused(s.apply(new Command.Enlist("second", new BranchSpec("a", "seata:x", "seata:x", oversized),
                resource, WAIT_MILLIS)), ErrorCode.INVALID);
        s.apply(new Command.Enlist("second", new BranchSpec("b", "seata:x", "seata:x", largest), resource,
                WAIT_MILLIS));

        conclude(GID, Decision.CONFIRM);

        assertThat(s.last.kept()).extracting(Outcome.StoredPayload::payload).containsExactly(largest);
    }

    @Test
    void aWaitEndsAndFreesTheQueue() {
        lock(GID, "1");
        lock("second", "1", "2");
        s.later(WAIT_MILLIS / 2);
        lock("third", "2");
        s.pass(WAIT_MILLIS / 2);
        assertThat(s.transaction("second").lockRequests()).isEmpty();
        assertThat(s.transaction("second").branches()).isEmpty();
        assertThat(holdersOf("2")).containsExactly("third");
    }

    @Test
    void aCycleIsRefusedAtOnce() {
        lock(GID, "1");
        lock("second", "2");
        lock("third", "3");
        lock(GID, "2");
        lock("second", "3");
        assertThat(lock("third", "1")).isEqualTo(new Reply.LockConflict(GID, Reply.LockConflict.Cause.DEADLOCK));
    }

    @Test
    void aCycleIsAlsoFoundBeforeAHolderThatPassesTheQueue() {
        begin("fourth", new KindTerms.Managed(false));
        lock(GID, "1");
        lock("second", "2");
        lock("fourth", "4");
        lock("third", "1", "2");
        lock(GID, "1", "4");
        assertThat(lock("second", "1")).isEqualTo(new Reply.LockConflict(GID, Reply.LockConflict.Cause.DEADLOCK));
    }

    @Test
    void nobodyWaitsForARollback() {
        lock(GID, "1");
        lock("second", "1");
        conclude(GID, Decision.CANCEL);
        assertThat(s.transaction("second").lockRequests()).isEmpty();
        assertThat(lock("second", "1")).isEqualTo(new Reply.LockConflict(GID, Reply.LockConflict.Cause.ROLLBACK));
        s.done(0, Operation.CANCEL);
        assertChanged(lock("second", "1"));
        assertThat(holdersOf("1")).containsExactly("second");
    }

    @Test
    void aDatabaseIsRolledBackNewestFirstAndKeepsARowUntilItsOldestBranchIsUndone() {
        lock(GID, "1");
        lock(GID, rows("other", "1"));
        lock(GID, "1", "2");
        conclude(GID, Decision.CANCEL);
        assertThat(s.calls()).containsExactly("1 cancel", "2 cancel");
        s.done(2, Operation.CANCEL);
        assertThat(s.calls()).containsExactly("0 cancel", "1 cancel");
        assertThat(holdersOf("1")).containsExactly(GID);
        assertThat(holdersOf("2")).isEmpty();
    }

    @Test
    void aBlockedRollbackKeepsItsLocksAndItsFlagUntilAnOperatorRetries() {
        lock(GID, "1");
        add(GID, ResourceType.TCC, "pay");
        conclude(GID, Decision.CANCEL);
        s.apply(new Command.Answered(GID, 0, Operation.CANCEL, false, false, "foreign write"));
        s.done(1, Operation.CANCEL);
        assertThat(s.calls()).isEmpty();
        assertThat(s.transaction().isBlocked()).isTrue();
        assertThat(s.transaction().attention()).contains("foreign write");
        assertThat(holdersOf("1")).containsExactly(GID);

        s.operate(Command.OperatorAction.RETRY, "repaired");
        assertThat(s.transaction().needsAttention()).isFalse();
        s.done(0, Operation.CANCEL);
        assertThat(s.state()).isEqualTo(State.CANCELLED);
        assertThat(s.core.locks(9)).isEqualTo(new LockSummary(List.of(), 0, 0, 0));
    }

    @Test
    void aRetryInTheEntryThatBlocksABranchLeavesItBlocked() {
        lock(GID, "1");
        conclude(GID, Decision.CANCEL);
        s.entry(List.of(new Command.Answered(GID, 0, Operation.CANCEL, false, false, "foreign write"),
                new Command.Operate(GID, Command.OperatorAction.RETRY, "ann", "")));
        assertThat(s.last.withdrawn()).hasSize(1);
        assertThat(s.transaction().isBlocked()).isTrue();
    }

    @Test
    void settlingReleasesTheLocks() {
        lock(GID, "1");
        lock("second", "1");
        s.operate(Command.OperatorAction.SETTLE, "repaired by hand");
        assertThat(holdersOf("1")).containsExactly("second");
    }

    @Test
    void locksAndQueuesSurviveASnapshot() {
        lock(GID, "1");
        lock("third", "1");
        lock("second", "1");
        Snapshot snapshot = s.core.snapshot();
        Core.Restoration restoration = Core.restore(snapshot.header());
        snapshot.changed().reversed().forEach(restoration::unfinished);
        Core restored = restoration.core();
        assertThat(restored.lockHolders("", rows("db", "1"))).extracting(LockHolder::gid).containsExactly(GID);

        conclude(GID, Decision.CONFIRM);
        restored.step(s.entries.getLast());
        assertThat(restored.lockHolders("", rows("db", "1"))).extracting(LockHolder::gid).containsExactly("third");
        assertThat(restored.stateHash()).isEqualTo(s.core.stateHash());
    }

    @Test
    void theLocksOfATransactionAreBounded() {
        String[] keys = IntStream.range(0, 200_000).mapToObj(Integer::toString).toArray(String[]::new);
        assertChanged(lock(GID, keys));
        assertThat(s.core.liveBytes()).isGreaterThan(ResourceCommands.MAX_LOCK_BYTES / 2);
        assertRefused(lock(GID, rows("other", keys)), ErrorCode.TOO_LARGE);
    }

    @Test
    void aRepeatedRegistrationChangesNothing() {
        lock("second", "1");
        Command.Enlist waiting = enlist(GID, ResourceType.AT, "db", rows("db", "1"));
        assertChanged(s.apply(waiting));
        assertUnchanged(s.apply(waiting));
        conclude("second", Decision.CONFIRM);
        assertUnchanged(s.apply(waiting));
        conclude(GID, Decision.CONFIRM);
        assertRefused(s.apply(waiting), ErrorCode.WRONG_STATE);
    }

    @Test
    void onlyBranchesThatCanAffectEachOtherWait() {
        add(GID, ResourceType.TCC, "pay");
        add(GID, ResourceType.TCC, "pay");
        add(GID, ResourceType.TCC, "ship");
        add(GID, ResourceType.SAGA, "book");
        add(GID, ResourceType.SAGA, "mail");
        conclude(GID, Decision.CANCEL);
        assertThat(s.calls()).containsExactly("1 cancel", "2 cancel", "4 cancel");

        begin("strict", new KindTerms.Managed(true));
        add("strict", ResourceType.TCC, "pay");
        add("strict", ResourceType.TCC, "ship");
        conclude("strict", Decision.CONFIRM);
        assertThat(s.owed()).contains("strict/0/confirm").doesNotContain("strict/1/confirm");
    }

    @Test
    void aSequentialRollbackOrdersAllBranchesExceptThoseOfXa() {
        begin("strict", new KindTerms.Managed(true));
        add("strict", ResourceType.TCC, "pay");
        add("strict", ResourceType.TCC, "ship");
        add("strict", ResourceType.XA, "db");
        conclude("strict", Decision.CANCEL);
        assertThat(s.owed()).contains("strict/1/cancel", "strict/2/cancel").doesNotContain("strict/0/cancel");
    }

    @Test
    void aFailedXaBranchTurnsTheCommitIntoARollbackAndAReadOnlyOneIsSkipped() {
        add(GID, ResourceType.XA, "db");
        add(GID, ResourceType.XA, "other");
        s.apply(new Command.Report(GID, "b0", Command.PhaseOne.FAILED, Payload.EMPTY));
        s.apply(new Command.Report(GID, "b1", Command.PhaseOne.READ_ONLY, Payload.EMPTY));
        conclude(GID, Decision.CONFIRM);
        assertThat(s.calls()).containsExactly("0 cancel");
    }

    @Test
    void aBlockedCommitDoesNotDelayTheRemainingBranches() {
        begin("strict", new KindTerms.Managed(true));
        add("strict", ResourceType.XA, "db");
        add("strict", ResourceType.XA, "other");
        conclude("strict", Decision.CONFIRM);
        assertThat(s.owed()).containsExactly("strict/0/confirm");
        s.apply(new Command.Answered("strict", 0, Operation.CONFIRM, false, false, "not prepared"));
        assertThat(s.owed()).containsExactly("strict/1/confirm");
        s.apply(new Command.Answered("strict", 1, Operation.CONFIRM, true, false, ""));
        assertThat(s.transaction("strict").isBlocked()).isTrue();
    }

    @Test
    void aBlockedXaCommitCountsAsFailedWhenItIsRetried() {
        add(GID, ResourceType.XA, "db");
        conclude(GID, Decision.CONFIRM);
        s.apply(new Command.Answered(GID, 0, Operation.CONFIRM, false, false, "not prepared"));
        s.operate(Command.OperatorAction.RETRY, "");
        assertThat(s.calls()).containsExactly("0 confirm");
        assertThat(s.transaction().branches()).extracting(Branch::resource).extracting(Resource::hasFailed)
                .containsExactly(true);
    }

    @Test
    void aReportReplacesThePayloadUntilTheBranchHasCompleted() {
        add(GID, ResourceType.TCC, "pay");
        conclude(GID, Decision.CANCEL);
        Payload reservation = Scenario.payload("reservation 7");
        assertChanged(s.apply(new Command.Report(GID, "b0", Command.PhaseOne.UNCHANGED, reservation)));
        assertThat(s.last.kept()).extracting(Outcome.StoredPayload::payload).containsExactly(reservation);
        assertThat(s.last.rebound()).hasSize(1);
        s.done(0, Operation.CANCEL);
        assertRefused(s.apply(new Command.Report(GID, "b0", Command.PhaseOne.UNCHANGED, Scenario.payload("later"))),
                ErrorCode.WRONG_STATE);
    }

    @Test
    void theDeadlineIsRecorded() {
        s.pass(60_000);
        assertThat(s.transaction().terms().kindTerms())
                .isEqualTo(new KindTerms.Managed(false, true, List.of(), null, false));
    }

    @Test
    void protocolsCannotActForEachOther() {
        assertRefused(s.confirm(), ErrorCode.MODE_CONFLICT);
        assertRefused(s.register(Scenario.branch("01")), ErrorCode.MODE_CONFLICT);
        assertRefused(s.begin(Mode.TCC), ErrorCode.MODE_CONFLICT);
        s.begin("native", Mode.TCC);
        assertRefused(conclude("native", Decision.CANCEL), ErrorCode.MODE_CONFLICT);
        assertRefused(lock("native", "1"), ErrorCode.MODE_CONFLICT);
    }

    @Test
    void aStateMachineChangesItsDirectionUntilItEnds() {
        begin("saga", new KindTerms.StateMachine(new Callback("seata:x", 60_000, "shop#group"),
                RecoveryDirection.AFTER_TIMEOUT));
        lock("saga", "1");
        assertRefused(s.apply(enlist("saga", ResourceType.TCC, "pay", RowLocks.NONE)), ErrorCode.INVALID);
        assertRefused(conclude("saga", Decision.CONFIRM), ErrorCode.MODE_CONFLICT);
        assertChanged(s.apply(new Command.Recover("saga", RecoveryDirection.FORWARD)));
        assertUnchanged(s.apply(new Command.Recover("saga", RecoveryDirection.FORWARD)));
        assertChanged(s.apply(new Command.Recover("saga", RecoveryDirection.BACKWARD)));
        s.apply(Command.Resolve.cancel("saga", TransactionKind.SAGA, ""));
        assertThat(s.transaction("saga").state()).isEqualTo(State.CANCELLING);
        assertThat(holdersOf("1")).isEmpty();
    }

    @Test
    void earlierRulesRefuseThem() {
        Scenario earlier = new Scenario();
        earlier.apply(new Command.Activate(Resource.SINCE_VERSION - 1));
        assertRefused(earlier.apply(s.entries.getLast().commands().getFirst()), ErrorCode.UNSUPPORTED);
    }

    @Test
    void incidentsHaveABoundedReserveBeyondTheLimits() {
        Scenario full = new Scenario(new Limits(1, 80_000, 10, 10));
        full.apply(new Command.Activate(Core.VERSION));
        int accepted = 0;
        while (accepted < 1_000 && full.apply(incident("i" + accepted)) instanceof Reply.Done) {
            accepted++;
        }

        assertThat(full.core.liveBytes()).isBetween(110_000L, 112_000L);
    }

    @Test
    void oneCommandStoresACompleteIncident() {
        Transaction stored = ((Reply.Done) s.apply(incident("doubt"))).transaction();

        assertThat(stored.state()).isEqualTo(State.CANCELLING);
        assertThat(stored.branches().getFirst().backward()).isEqualTo(Branch.Progress.OWED);
        assertThat(stored.branches().getFirst().resource()).isNotNull();
        assertThat(s.apply(incident("doubt"))).isEqualTo(new Reply.Done(stored, false));
    }

    private static Command incident(String gid) {
        return new Command.Begin(gid, Mode.TCC, 0, CallPolicy.NATIVE, SagaOrder.SEQUENTIAL, Attributes.NONE,
                List.of(new BranchSpec("CAUSE", "seata:x", "seata:x", Payload.EMPTY)), Scenario.CERTAIN)
                .as(KindTerms.Managed.ofIncident(new Resource(ResourceType.TCC, GID, CLIENT, RowLocks.NONE, false),
                        true));
    }
}
