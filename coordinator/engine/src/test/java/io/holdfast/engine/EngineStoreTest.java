package io.holdfast.engine;

import static io.holdfast.api.Decision.CANCEL;
import static io.holdfast.api.Decision.CONFIRM;
import static io.holdfast.api.Mode.SAGA;
import static io.holdfast.api.Mode.TCC;
import static io.holdfast.engine.Rig.assertRefused;
import static io.holdfast.engine.Rig.beginning;
import static io.holdfast.engine.Rig.branch;
import static io.holdfast.engine.Rig.decision;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Mode;
import io.holdfast.api.State;
import io.holdfast.core.Attributes;
import io.holdfast.core.BranchSpec;
import io.holdfast.core.CallPolicy;
import io.holdfast.core.Command;
import io.holdfast.core.Limits;
import io.holdfast.core.Payload;
import io.holdfast.core.Reply;
import io.holdfast.core.SagaOrder;
import io.holdfast.core.Snapshot;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator.ListQuery;
import io.holdfast.engine.Coordinator.Page;
import io.holdfast.engine.Coordinator.TransactionView;
import io.holdfast.engine.EngineOptions.SnapshotOptions;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What the engine does with its store. */
class EngineStoreTest {

    private static final SnapshotOptions SNAPSHOTS = SnapshotOptions.DEFAULT;

    @Test
    void whatHasLeftTheCoreIsAnsweredAsIfItHadNot() throws StorageException {
        Rig rig = keeping(0);
        finish(rig, "done", CONFIRM);
        assertThat(rig.engine.core().find("done")).isNull();

        assertThat(rig.begin("done", TCC)).isInstanceOfSatisfying(Reply.Done.class, done -> {
            assertThat(done.changed()).isFalse();
            assertThat(done.transaction().state()).isEqualTo(State.CONFIRMED);
        });
        assertRefused(rig.begin("done", SAGA), ErrorCode.MODE_CONFLICT);
        assertThat(rig.submit(decision("done", CONFIRM))).isInstanceOfSatisfying(Reply.Done.class,
                done -> assertThat(done.changed()).isFalse());
        assertRefused(rig.submit(decision("done", CANCEL)), ErrorCode.DECISION_CONFLICT);
        assertRefused(rig.submit(new Command.Register("done", List.of(branch("b")))), ErrorCode.WRONG_STATE);
        assertRefused(rig.submit(new Command.Operate("done", Command.OperatorAction.PAUSE, "ann", "")),
                ErrorCode.WRONG_STATE);
        assertThat(rig.ask(rig.engine.find("done"))).isNotNull();
        assertThat(rig.<@Nullable Transaction>ask(rig.engine.whenFinished("done"))).isNotNull();

        assertRefused(rig.submit(decision("other", CONFIRM)), ErrorCode.NOT_FOUND);
        assertThat(rig.ask(rig.engine.find("other"))).isNull();
        assertThat(rig.<@Nullable Transaction>ask(rig.engine.whenFinished("other"))).isNull();
        assertThat(rig.begin("other", TCC)).isInstanceOfSatisfying(Reply.Done.class,
                done -> assertThat(done.changed()).isTrue());
    }

    /** A branch without a body looks like one whose body was empty. */
    @Test
    void bodiesThatCannotBeReadAreNotLeftOut() throws StorageException {
        Rig rig = rig(EngineOptions.DEFAULT.withSnapshots(snapshotEvery(1)));
        rig.begin("g", TCC, branch("a"));
        rig.begin("h", TCC, branch("a"));
        rig.store.bodiesUnreadable = true;

        TransactionView view = Objects.requireNonNull(rig.ask(rig.engine.find("g")));

        assertThat(view.transaction().state()).isEqualTo(State.TRYING);
        assertThatThrownBy(view::bodies).isInstanceOf(Coordinator.EngineUnavailable.class)
                .hasMessageContaining("000007.sst");
        assertThat(rig.submit(decision("g", CANCEL))).isInstanceOf(Reply.Done.class);
    }

    @Test
    void aBeginThatWasOvertakenLooksAgain() throws StorageException {
        Rig rig = keeping(0);
        finish(rig, "first", CONFIRM);
        rig.begin("second", TCC);
        // It is looked for now, and then ends before the begin is applied.
        CompletableFuture<Reply> again = rig.engine.submit(beginning("second", TCC));
        rig.store().poll();
        CompletableFuture<Reply> decided = rig.engine.submit(decision("second", CONFIRM));
        rig.settle();
        assertThat(decided).isDone();
        assertThat(again.join()).isInstanceOfSatisfying(Reply.Done.class,
                done -> assertThat(done.changed()).isFalse());
        assertThat(rig.store.archived()).hasSize(2);
    }

    @Test
    void aBusinessKeyIsLookedForEvenIfTheGidIsNew() throws StorageException {
        Rig rig = keeping(0);
        rig.submit(keyed("first", "order-7"));
        rig.submit(decision("first", CONFIRM));
        assertThat(rig.engine.core().finishedKept()).isZero();
        Reply again = rig.submit(keyed(rig.engine.newGid(), "order-7"));
        assertThat(again).isInstanceOfSatisfying(Reply.Done.class, done -> {
            assertThat(done.changed()).isFalse();
            assertThat(done.transaction().gid()).isEqualTo("first");
        });
        assertThat(rig.submit(keyed("second", "order-8"))).isInstanceOfSatisfying(Reply.Done.class,
                done -> assertThat(done.changed()).isTrue());
        assertThat(rig.ask(rig.engine.list(new ListQuery(List.of(), null, "order-7", 0, 0, "", 10))).transactions())
                .extracting(Transaction::gid).containsExactly("first");
        assertThat(rig.ask(rig.engine.list(new ListQuery(List.of(), null, "order-9", 0, 0, "", 10))).transactions())
                .isEmpty();
    }

    private static Command.Begin keyed(String gid, String businessKey) {
        return new Command.Begin(gid, TCC, 30_000, CallPolicy.NATIVE, SagaOrder.SEQUENTIAL,
                new Attributes("native", "", businessKey, "", List.of(), false), List.of());
    }

    @Test
    void idsIssuedJustNowAreNotLookedFor() throws StorageException {
        Rig rig = keeping(0);
        finish(rig, "first", CONFIRM);
        int before = rig.store.finds();
        String gid = rig.engine.newGid();
        finish(rig, gid, CONFIRM);
        assertThat(rig.store.finds()).isEqualTo(before);
        // Now it is in the archive, and the mark of its issue is older than its end.
        assertThat(rig.begin(gid, TCC)).isInstanceOfSatisfying(Reply.Done.class,
                done -> assertThat(done.changed()).isFalse());
        assertThat(rig.store.finds()).isEqualTo(before + 1);
    }

    @Test
    void whoAsksForASnapshotSeesTheStoreAsItIsThen() throws StorageException {
        Rig rig = keeping(0);
        finish(rig, "before", CONFIRM);
        rig.begin("after", TCC);
        List<String> seen = new ArrayList<>();
        CompletableFuture<Snapshot.Header> snapshot = rig.engine.atSnapshot(() -> rig.store.archived()
                .forEach(transaction -> seen.add(transaction.gid())));
        // Comes after the snapshot was taken, and must not be seen.
        rig.coreAgent().poll();
        CompletableFuture<Reply> decided = rig.engine.submit(decision("after", CONFIRM));
        while (rig.logAgent().poll() + rig.coreAgent().poll() > 0) {
            // It is applied, and handed to the store behind the snapshot.
        }
        rig.settle();
        assertThat(decided).isCompleted();
        assertThat(seen).containsExactly("before");
        assertThat(snapshot.join()).isEqualTo(rig.store.snapshots.getLast().header());
        assertThat(rig.store.archived()).hasSize(2);
    }

    @Test
    void aSnapshotThatIsAskedForWaitsForTheOneUnderWay() throws StorageException {
        Rig rig = keeping(0);
        CompletableFuture<Snapshot.Header> first = rig.engine.atSnapshot(() -> {
        });
        CompletableFuture<Snapshot.Header> second = rig.engine.atSnapshot(() -> {
        });
        CompletableFuture<Snapshot.Header> third = rig.engine.atSnapshot(() -> {
        });
        rig.coreAgent().poll();
        assertThat(first).isNotDone();
        assertThat(second).isNotDone();
        assertThat(third).isCompletedExceptionally();
        rig.settle();
        assertThat(first).isCompleted();
        assertThat(second).isCompleted();
    }

    @Test
    void whatFailsAfterASnapshotHarmsNobodyElse() throws StorageException {
        Rig rig = keeping(0);
        CompletableFuture<Snapshot.Header> snapshot = rig.engine.atSnapshot(() -> {
            throw new StorageException(StorageException.Kind.FULL, "no room to keep it");
        });
        rig.settle();
        assertThat(snapshot).isCompletedExceptionally();
        assertThat(rig.failures).isEmpty();
        finish(rig, "goes on", CONFIRM);
    }

    @Test
    void noSnapshotIsTakenForOthersWhenTheDiskIsTight() throws StorageException {
        Rig rig = keeping(0);
        int before = rig.store.snapshots.size();
        rig.store.freeBytes = SNAPSHOTS.minFreeBytes() - 1;
        rig.run(2_000);
        CompletableFuture<Snapshot.Header> snapshot = rig.engine.atSnapshot(() -> {
        });
        assertThat(snapshot).isCompletedExceptionally();
        rig.settle();
        assertThat(rig.store.snapshots).hasSize(before);
    }

    @Test
    void whoWaitsForASnapshotIsToldOfTheEnd() throws StorageException {
        Rig rig = keeping(0);
        CompletableFuture<Snapshot.Header> first = rig.engine.atSnapshot(() -> {
        });
        CompletableFuture<Snapshot.Header> second = rig.engine.atSnapshot(() -> {
        });
        rig.coreAgent().poll();
        rig.engine.close();
        assertThat(first.isDone()).isTrue();
        assertThat(second).isCompletedExceptionally();
    }

    @Test
    void cleanStopStoresEntriesThatTheCoreHadNotApplied() throws StorageException {
        Rig rig = new Rig();
        rig.begin("g", TCC, branch("a"));
        CompletableFuture<Reply> decided = rig.engine.submit(decision("g", CONFIRM));
        rig.logAgent().poll();

        rig.engine.close();

        assertThat(rig.store.snapshots.getLast().header().sequence()).isEqualTo(Rig.FIRST_ENTRIES + 2);
        assertThat(decided.join()).isInstanceOf(Reply.Done.class);
        assertThat(rig.calls).isEmpty();
    }

    @Test
    void bodiesThatASnapshotHasTakenAreStillSent() throws StorageException {
        Rig rig = rig(EngineOptions.DEFAULT.withSnapshots(snapshotEvery(1)));
        rig.script = call -> null;
        BranchSpec branch = branch("a");
        rig.begin("g", TCC, branch);
        rig.submit(decision("g", CONFIRM, new Command.TryResult("a", Rig.payload("the result"))));
        rig.begin("h", TCC, branch);
        rig.submit(decision("h", CANCEL));
        assertThat(rig.store.snapshots).isNotEmpty();
        assertThat(rig.calls).extracting(made -> new String(made.call().body().bytes(), StandardCharsets.UTF_8))
                .containsExactly("the result", "body a");
        var view = rig.ask(rig.engine.find("h"));
        assertThat(view).isNotNull();
        rig.calls.forEach(made -> made.whenDone().accept(Rig.OK));
        rig.settle();
        assertThat(rig.engine.core().unfinished()).isZero();
    }

    @Test
    void aBodyThatIsGoneCallsNobodyAndAsksForAttention() throws StorageException {
        Rig rig = rig(EngineOptions.DEFAULT.withSnapshots(snapshotEvery(1)));
        rig.begin("g", TCC, branch("a"));
        rig.store.loseBodies();
        rig.submit(decision("g", CANCEL));
        rig.run(300_000);
        assertThat(rig.calls).isEmpty();
        Transaction stuck = rig.engine.core().find("g");
        assertThat(stuck).isNotNull();
        assertThat(stuck == null ? "" : stuck.attention()).isNotEmpty();
        assertThat(stuck == null ? "" : stuck.branches().getFirst().lastError()).contains("payload");
    }

    @Test
    void aStoreThatFailsStopsTheEngine() throws StorageException {
        Rig rig = new Rig();
        rig.store.broken = true;
        rig.begin("g", SAGA);
        rig.settle();
        assertThat(rig.failures).hasSize(1);
        assertThat(rig.engine.hasFailed()).isTrue();
        assertThat(rig.engine.submit(beginning("h", TCC))).isCompletedExceptionally();
        rig.engine.close();
        assertThat(rig.store.closed).isTrue();
    }

    @Test
    void aFullDiskRefusesBeginsAlone() throws StorageException {
        Rig rig = rig(EngineOptions.DEFAULT
                .withSnapshots(new SnapshotOptions(1 << 20, Long.MAX_VALUE, 100, 100, Retention.DEFAULT, 1_000)));
        rig.begin("g", TCC, branch("a"));
        rig.store.freeBytes = 999;
        rig.run(1_100);
        Reply refused = rig.begin("h", TCC);
        assertRefused(refused, ErrorCode.OVERLOADED);
        assertThat(((Reply.Refused) refused).message()).contains("1000 bytes");
        assertThat(rig.submit(decision("g", CONFIRM))).isInstanceOf(Reply.Done.class);
        rig.store.freeBytes = 1_000;
        rig.run(1_100);
        assertThat(rig.begin("h", TCC)).isInstanceOf(Reply.Done.class);
    }

    @Test
    void whereOtherNodesHaveNoRoomBeginsAloneAreRefused() throws StorageException {
        Rig rig = rig(EngineOptions.DEFAULT);
        rig.begin("g", TCC, branch("a"));
        rig.engine.allowNew(false);
        assertRefused(rig.begin("h", TCC), ErrorCode.OVERLOADED);
        assertThat(rig.engine.hasRoom()).as("on this node").isTrue();
        assertThat(rig.submit(decision("g", CONFIRM))).isInstanceOf(Reply.Done.class);
        rig.engine.allowNew(true);
        assertThat(rig.begin("h", TCC)).isInstanceOf(Reply.Done.class);
    }

    @Test
    void theCoreWaitsForAnArchiveThatIsBehind() throws StorageException {
        Rig rig = rig(
                EngineOptions.DEFAULT
                        .withSnapshots(new SnapshotOptions(1 << 20, Long.MAX_VALUE, 100, 1, Retention.DEFAULT, 0)));
        for (int i = 0; i < 5; i++) {
            var unused = rig.engine.submit(beginning("g" + i, SAGA));
            rig.logAgent().poll();
        }
        for (int i = 0; i < 5; i++) {
            rig.coreAgent().poll();
            rig.logAgent().poll();
        }
        assertThat(rig.engine.core().finishedOrdinals()).isEqualTo(2);
        rig.settle();
        assertThat(rig.engine.core().finishedOrdinals()).isEqualTo(5);
    }

    @Test
    void snapshotsAreTakenByBytesEntriesAndTransactionsAndReleaseTheLog() throws StorageException {
        Rig byBytes = rig(EngineOptions.DEFAULT.withSnapshots(snapshotEvery(1_000)));
        Rig byTransactions = rig(EngineOptions.DEFAULT
                .withSnapshots(new SnapshotOptions(1 << 30, Long.MAX_VALUE, 10, 100, Retention.DEFAULT, 0)));
        Rig byEntries = rig(
                EngineOptions.DEFAULT
                        .withSnapshots(new SnapshotOptions(1 << 30, 10, 1_000, 100, Retention.DEFAULT, 0)));
        for (Rig rig : List.of(byBytes, byTransactions, byEntries)) {
            for (int i = 0; i < 40; i++) {
                rig.begin("g" + i, TCC, branch("a"));
            }
            assertThat(rig.store.snapshots.size()).isBetween(2, 10);
            rig.begin("one more", TCC);
            assertThat(rig.log.releasedThrough).isEqualTo(rig.store.snapshots.getLast().header().sequence());
        }
    }

    @Test
    void aTightLogIsReleasedWithoutAnotherEntry() throws StorageException {
        Rig rig = rig(EngineOptions.DEFAULT.withSnapshots(snapshotEvery(1)));
        long roomy = rig.log.freeBytes;
        rig.log.freeBytes = 1;
        rig.log.freeBytesAfterRelease = roomy;
        // Written while nothing was releasable; its snapshot comes after.
        rig.begin("g", SAGA);
        rig.settle();
        assertThat(rig.begin("h", SAGA)).isInstanceOf(Reply.Done.class);
    }

    @Test
    void lookUpsAreBounded() throws StorageException {
        EngineOptions few = EngineOptions.DEFAULT;
        Rig rig = rig(new EngineOptions(new Limits(100, 1 << 30, 10, 0), few.dispatch(), few.snapshots(), 4,
                few.maxBatchCommands(), few.maxBatchBytes(), few.logReservePercent()));
        finish(rig, "first", CONFIRM);
        for (int i = 0; i < 4; i++) {
            assertThat(rig.engine.submit(beginning("g" + i, TCC))).isNotDone();
        }
        assertRefused(rig.engine.submit(beginning("one too many", TCC)).join(), ErrorCode.OVERLOADED);
        rig.settle();
        assertThat(rig.begin("later", TCC)).isInstanceOf(Reply.Done.class);
    }

    @Test
    void retentionForgetsWhatIsOldAndNeverWhatTheLastSnapshotKept() throws StorageException {
        Rig rig = rig(EngineOptions.DEFAULT.withLimits(new Limits(100, 1 << 30, 10, 2))
                .withSnapshots(snapshotEvery(1).withRetention(new Retention(10_000, 0, 0))));
        for (int i = 0; i < 4; i++) {
            finish(rig, "g" + i, CONFIRM);
        }
        finish(rig, "cancelled", CANCEL);
        rig.run(20_000);
        assertThat(rig.store.archived()).extracting(Transaction::gid).containsExactly("g3", "cancelled");
        finish(rig, "h", CONFIRM);
        finish(rig, "i", CONFIRM);
        rig.run(1_100);
        assertThat(rig.store.archived()).extracting(Transaction::gid).containsExactly("cancelled", "h", "i");
        // Expired: nobody remembers, so it may begin anew.
        assertThat(rig.begin("g0", TCC)).isInstanceOfSatisfying(Reply.Done.class,
                done -> assertThat(done.changed()).isTrue());
    }

    @Test
    void listsGoOnIntoTheArchive() throws StorageException {
        Rig rig = keeping(2);
        rig.begin("open", TCC, branch("a"));
        for (int i = 0; i < 7; i++) {
            finish(rig, "g" + i, i % 2 == 0 ? CONFIRM : CANCEL);
        }
        assertThat(list(rig, List.of())).containsExactly("open", "g5", "g6", "g0", "g1", "g2", "g3", "g4");
        assertThat(list(rig, List.of(State.CANCELLED))).containsExactly("g5", "g1", "g3");
        assertThat(list(rig, List.of(State.TRYING))).containsExactly("open");
    }

    @Test
    void listsGoBackwardsThroughCoreAndArchive() throws StorageException {
        Rig rig = keeping(2);
        rig.begin("open", TCC, branch("a"));
        for (int i = 0; i < 7; i++) {
            finish(rig, "g" + i, i % 2 == 0 ? CONFIRM : CANCEL);
        }
        assertThat(backwards(rig, List.of())).containsExactly("g6", "g5", "open", "g4", "g3", "g2", "g1", "g0");
        assertThat(backwards(rig, List.of(State.CANCELLED))).containsExactly("g5", "g3", "g1");
        assertThat(backwards(rig, List.of(State.TRYING))).containsExactly("open");
    }

    /** Of one outcome nearly everything may be forgotten, while the other one goes back far. */
    @Test
    void listsPassOverWideGapsOfTheArchive() throws StorageException {
        Rig rig = keeping(0);
        for (int i = 0; i < 3_000; i++) {
            finish(rig, "g" + i, i == 1 || i == 5 || i == 2_999 ? CANCEL : CONFIRM);
        }
        assertThat(rig.store.expire(State.CONFIRMED, Long.MAX_VALUE, Long.MAX_VALUE, Integer.MAX_VALUE))
                .isEqualTo(2_997);

        assertThat(backwards(rig, List.of())).containsExactly("g2999", "g5", "g1");
    }

    /** Whether they were still in the heap at the end, or a snapshot had taken them. */
    @Test
    void smallPayloadsOfDtmAreThereAfterTheEnd() throws StorageException {
        for (Rig rig : List.of(new Rig(), rig(EngineOptions.DEFAULT.withSnapshots(snapshotEvery(1))), keeping(0))) {
            BranchSpec large = new BranchSpec("a", "", "", Payload.of(new byte[PayloadsAtEnd.MAX_BYTES + 1]));
            for (String wire : List.of("native", "dtm-http")) {
                rig.submit(new Command.Begin(wire, TCC, 0, CallPolicy.NATIVE, SagaOrder.SEQUENTIAL,
                        new Attributes(wire, "", "", "", List.of(), false), List.of(branch("a"), branch("b"))));
                rig.submit(decision(wire, CONFIRM));
            }
            rig.submit(new Command.Begin("large", TCC, 0, CallPolicy.NATIVE, SagaOrder.SEQUENTIAL,
                    new Attributes("dtm-http", "", "", "", List.of(), false), List.of(large)));
            rig.submit(decision("large", CONFIRM));

            assertThat(bodies(rig, "dtm-http")).containsExactly("body a", "body b");
            assertThat(bodies(rig, "native")).containsExactly("", "");
            assertThat(bodies(rig, "large")).containsExactly("");
        }
    }

    private static List<String> bodies(Rig rig, String gid) {
        TransactionView view = Objects.requireNonNull(rig.ask(rig.engine.find(gid)));
        assertThat(view.transaction().state()).isEqualTo(State.CONFIRMED);
        return view.bodies().stream().map(body -> new String(body, StandardCharsets.UTF_8)).toList();
    }

    private static List<String> list(Rig rig, List<State> states) {
        return list(rig, states, false);
    }

    private static List<String> backwards(Rig rig, List<State> states) {
        return list(rig, states, true);
    }

    private static List<String> list(Rig rig, List<State> states, boolean backwards) {
        List<String> gids = new ArrayList<>();
        String cursor = "";
        do {
            Page page = rig
                    .ask(rig.engine.list(new ListQuery(states, null, "", 0, 0, null, null, cursor, 2, backwards)));
            page.transactions().forEach(transaction -> gids.add(transaction.gid()));
            cursor = page.nextCursor();
        } while (!cursor.isEmpty());
        return gids;
    }

    @Test
    void aCleanStopTakesALastSnapshot() throws StorageException {
        Rig rig = new Rig();
        rig.begin("g", TCC, branch("a"));
        assertThat(rig.store.snapshots).hasSize(1);
        rig.engine.close();
        assertThat(rig.store.snapshots.size()).isEqualTo(2);
        assertThat(rig.store.snapshots.getLast().header().sequence()).isEqualTo(rig.log.disk().size());
        assertThat(rig.log.releasedThrough).isEqualTo(rig.log.disk().size());
    }

    private static void finish(Rig rig, String gid, io.holdfast.api.Decision how) {
        rig.begin(gid, Mode.TCC);
        rig.submit(decision(gid, how));
    }

    private static SnapshotOptions snapshotEvery(long bytes) {
        return new SnapshotOptions(bytes, SNAPSHOTS.snapshotEntries(), SNAPSHOTS.snapshotTransactions(),
                SNAPSHOTS.maxBacklog(), SNAPSHOTS.retention(), 0);
    }

    private static Rig keeping(int maxFinished) throws StorageException {
        return rig(EngineOptions.DEFAULT.withLimits(new Limits(100, 1 << 30, 10, maxFinished)));
    }

    private static Rig rig(EngineOptions options) throws StorageException {
        return new Rig(new MemoryLog(), options);
    }
}
