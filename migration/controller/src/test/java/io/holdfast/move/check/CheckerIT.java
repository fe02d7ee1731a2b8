package io.holdfast.move.check;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.api.Mode;
import io.holdfast.move.EngineMock;
import io.holdfast.move.TestJournal.Kind;
import io.holdfast.move.check.Checker.Watched;
import io.holdfast.move.data.Evidence;
import io.holdfast.move.data.OpenRow;
import io.holdfast.move.data.Records;
import io.holdfast.router.engine.Engine;
import io.holdfast.router.engine.Finding;
import io.holdfast.router.engine.Inspection;
import io.holdfast.router.engine.Page;
import io.holdfast.router.engine.Status;
import io.holdfast.router.internal.dtm.DtmClient;
import io.holdfast.router.internal.dtm.Http;
import io.holdfast.router.internal.journal.Database;
import io.holdfast.router.internal.journal.Journal;
import io.holdfast.router.internal.journal.JournalId;
import io.holdfast.router.internal.journal.Note;
import io.holdfast.router.internal.journal.Notes;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The journal on a real database, beside an engine whose records the test writes. */
class CheckerIT {

    private static final int CLEAN = 1_000;
    /** Engines forget what ended a day ago. */
    private static final long FORGOTTEN_MILLIS = TimeUnit.HOURS.toMillis(30);
    private static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** An engine that says what the test has written. */
    private static final class Book implements Engine {
        final Map<String, Finding> records = new ConcurrentHashMap<>();
        final List<String> order = Collections.synchronizedList(new ArrayList<>());
        final Set<String> copies = ConcurrentHashMap.newKeySet();
        volatile boolean isRefusingUsedIds = true;

        @Override
        public Inspection inspect(String gid) {
            return new Inspection(find(gid), false, copies.contains(gid));
        }

        void enter(String gid, Status status, String facts) {
            records.put(gid, new Finding(gid, status, "", facts));
            order.add(0, gid);
        }

        @Override
        public Finding find(String gid) {
            return records.getOrDefault(gid, new Finding(gid, Status.UNKNOWN, "", ""));
        }

        @Override
        public Page newest(String position, int limit) {
            int from = position.isEmpty() ? 0 : Integer.parseInt(position);
            int to = Math.min(order.size(), from + limit);
            return new Page(
                    order.subList(from, to).stream().map(gid -> listed(Objects.requireNonNull(records.get(gid))))
                            .toList(),
                    to < order.size() ? Integer.toString(to) : "");
        }

        /** Lists do not show branches. */
        private static Finding listed(Finding finding) {
            return finding.status() == Status.BROKEN
                    ? new Finding(finding.gid(),
                            finding.reason().contains("never confirmed") ? Status.COMMITTED : Status.ROLLED_BACK,
                            "", finding.facts())
                    : finding;
        }

        @Override
        public boolean forbid(String gid, Mode mode) {
            return records.putIfAbsent(gid, new Finding(gid, Status.ROLLED_BACK, "void", "")) == null;
        }

        @Override
        public boolean provesAbsence() {
            return isRefusingUsedIds;
        }

        @Override
        public boolean takesUpAgain() {
            return true;
        }

        @Override
        public String url() {
            return "book-" + System.identityHashCode(this);
        }
    }

    /** Gids whose rows were lost. */
    private final Set<String> missing = ConcurrentHashMap.newKeySet();
    private final Book old = new Book();
    private final Book fresh = new Book();
    private HikariDataSource pool;
    private Database database;
    private Evidence evidence;
    private Records records;
    private Checker checker;

    @BeforeEach
    void open() {
        HikariConfig config = new HikariConfig();
        config.setJdbcUrl(Kind.POSTGRESQL.url());
        config.setTransactionIsolation("TRANSACTION_READ_COMMITTED");
        pool = new HikariDataSource(config);
        database = new Database(pool);
        evidence = new Evidence(database, "s");
        records = new Records(database, "s");
        records.update("truncate holdfast_journal, holdfast_sums");
        checker = new Checker(evidence, records,
                List.of(new Watched("old", Mode.SAGA, old, gid -> ageOf(missing.contains(gid))),
                        new Watched("new", Mode.TCC, fresh, gid -> ageOf(missing.contains(gid)))));
    }

    @AfterEach
    void close() {
        checker.close();
        database.close();
        pool.close();
    }

    private static String gid(String upstream, int number) {
        return upstream + "-r" + number + "-" + JournalId.hash("s\n\nr" + number);
    }

    private void row(String gid, String upstream, String told, String facts, long ageMillis) {
        records.update(
                "insert into holdfast_journal (id, service, gid, upstream, rules, instance, began_at_millis, state,"
                        + " told, facts) values (?, 's', ?, ?, 1, 'a', " + database.now()
                        + " - ?, ?, nullif(?, ''), nullif(?, ''))",
                JournalId.ofGid(gid), gid, upstream, ageMillis, told.isEmpty() ? "WRITING" : "VERIFYING", told, facts);
    }

    private void awaitProblems(int count) {
        long end = System.nanoTime() + LIMIT_NANOS;
        while (evidence.mismatches("").all() < count) {
            assertThat(System.nanoTime()).as("only " + evidence.mismatches("").all()).isLessThan(end);
            checker.round();
        }
    }

    @Test
    void everyCorruptionIsFoundAndNothingElse() {
        for (int i = 0; i < CLEAN; i++) {
            boolean isYes = i % 10 > 0;
            Book engine = i % 2 == 0 ? old : fresh;
            String gid = gid(i % 2 == 0 ? "old" : "new", i);
            engine.enter(gid, isYes ? Status.COMMITTED : Status.ROLLED_BACK, "cents=" + i);
            row(gid, i % 2 == 0 ? "old" : "new", isYes ? "yes" : "no", "cents=" + i, 1_000);
        }
        for (int i = CLEAN; i < CLEAN + 20; i++) {
            // A takeover has stopped it at the old engine, and keeps its gid at the new one.
            String gid = gid("old", i);
            old.enter(gid, Status.ROLLED_BACK, "");
            row(gid, i % 2 == 0 ? "new" : "old", "yes", "", 1_000);
            if (i % 2 == 0) {
                // Not among the newest.
                fresh.records.put(gid, new Finding(gid, Status.COMMITTED, "", ""));
            } else {
                records.update("update holdfast_journal set state = 'COMMITTED', taken = 'submitted' where gid = ?",
                        gid);
            }
        }
        row(gid("old", CLEAN + 20), "old", "yes", "", FORGOTTEN_MILLIS);
        checker.round();
        assertThat(evidence.openByUpstream()).as("all are closed").isEmpty();
        assertThat(evidence.mismatches("").all()).isZero();

        List<String> told = evidence.sql().rows("update holdfast_journal set told = 'no' where id in (select id from"
                + " holdfast_journal where told = 'yes' order by id limit 10) returning gid", row -> row.getString(1));
        List<String> facts = evidence.sql().rows(
                "update holdfast_journal set facts = 'cents=7000' where id in (select id from"
                        + " holdfast_journal where told = 'yes' order by id desc limit 10) returning gid",
                row -> row.getString(1));
        List<String> lost = evidence.sql()
                .rows("delete from holdfast_journal where id in (select id from holdfast_journal"
                        + " where told = 'yes' and facts <> 'cents=7000' order by gid limit 10) returning gid",
                        row -> row.getString(1));
        missing.addAll(lost);
        awaitProblems(20);

        assertThat(evidence.problems(100)).extracting(OpenRow::gid).hasSize(20).containsAll(told).containsAll(facts);
        assertThat(evidence.adopted(0)).isEqualTo(10);
        assertThat(evidence.findAll(lost.stream().map(JournalId::ofGid).toList())).hasSize(10)
                .allSatisfy(row -> assertThat(row.state().isClosed()).isTrue());
        assertThat(records.settle(JournalId.ofGid(told.get(0)), "looked", true)).isTrue();
        assertThat(evidence.mismatches("old").ofUpstream() + evidence.mismatches("new").ofUpstream()).isEqualTo(19);
        assertThat(evidence.mismatches("").all()).isEqualTo(19);
    }

    /** A gateway writes its notes late. */
    @Test
    @Tag("extended")
    void aLateAnswerIsComparedToo() {
        String gid = gid("new", 1);
        fresh.enter(gid, Status.COMMITTED, "");
        row(gid, "new", "", "", 1_000);
        checker.round();
        assertThat(evidence.openByUpstream()).isEmpty();

        try (Notes notes = new Notes(new Journal(database, "s", "late"))) {
            notes.add(new Note(JournalId.ofGid(gid), "new", "no", "sold_out", "", 5, false));
        }
        awaitProblems(1);
        assertThat(evidence.problems(10)).singleElement().extracting(OpenRow::problem).asString()
                .contains("as rejected, but the engine has committed it");
    }

    /** dtm takes an end back if two of its passes overlap, and ends the transaction again later. */
    @Test
    @Tag("extended")
    void aContradictionThatHasPassedNeedsNoPerson() {
        String passing = gid("old", 1);
        String lasting = gid("old", 2);
        for (String gid : List.of(passing, lasting)) {
            old.enter(gid, Status.COMMITTED, "");
            row(gid, "old", "yes", "", 1_000);
        }
        checker.round();
        old.records.put(passing, new Finding(passing, Status.UNDECIDED, "", ""));
        old.records.put(lasting, new Finding(lasting, Status.ROLLED_BACK, "", ""));
        awaitProblems(2);
        old.order.clear(); // No page has them any more.

        old.records.put(passing, new Finding(passing, Status.COMMITTED, "", ""));
        old.records.remove(lasting);
        long end = System.nanoTime() + LIMIT_NANOS;
        while (evidence.mismatches("").all() > 1) {
            assertThat(System.nanoTime()).as("both still wait for a person").isLessThan(end);
            checker.round();
        }
        assertThat(evidence.problems(10)).extracting(OpenRow::gid).containsExactly(lasting);
    }

    @Test
    @Tag("extended")
    void aRollBackWithoutAllItsCallsNeedsAPerson() {
        old.enter(gid("old", 1), Status.BROKEN, "");
        row(gid("old", 1), "old", "no", "", 1_000);

        awaitProblems(1);

        assertThat(evidence.problems(10)).singleElement().extracting(OpenRow::problem).asString()
                .contains("terminated before completion");
    }

    /** Seata deletes what has ended, and takes a used id again. */
    @Test
    @Tag("extended")
    void whatAnEngineForgetsHasEndedAsItsClientWasTold() {
        old.isRefusingUsedIds = false;
        row(gid("old", 1), "old", "yes", "", 1_000);
        row(gid("old", 2), "old", "no", "", 1_000);
        row(gid("old", 3), "old", "", "", 130_000);

        awaitProblems(1);

        assertThat(evidence.problems(10)).extracting(OpenRow::gid).containsExactly(gid("old", 3));
        assertThat(evidence.sql().rows("select state from holdfast_journal order by gid", row -> row.getString(1)))
                .containsExactly("COMMITTED", "ROLLED_BACK", "WRITING");
        assertThat(old.records).as("nothing is entered there").isEmpty();
    }

    @Test
    void whatNobodyBeganIsClosedAndCannotBeginLater() {
        row(gid("new", 1), "new", "", "", 130_000);
        row(gid("new", 2), "new", "", "", 1_000);
        fresh.enter(gid("new", 3), Status.UNDECIDED, "");
        row(gid("new", 3), "new", "", "", 130_000);

        checker.round();

        assertThat(fresh.find(gid("new", 1)).status()).isEqualTo(Status.ROLLED_BACK);
        assertThat(fresh.find(gid("new", 2)).status()).as("too young").isEqualTo(Status.UNKNOWN);
        assertThat(evidence.open(10)).extracting(OpenRow::gid).containsExactlyInAnyOrder(gid("new", 2), gid("new", 3));
    }

    /** Its client hears this when it repeats the request. */
    @Test
    void aSettledRequestEndsAsItsEngineSays() {
        row(gid("new", 1), "new", "", "", 1_000);
        row(gid("new", 2), "new", "no", "", 1_000);
        records.settle(JournalId.ofGid(gid("new", 1)), "looked", true);
        records.settle(JournalId.ofGid(gid("new", 2)), "looked", true);
        assertThat(evidence.sql().rows("select state from holdfast_journal order by gid", row -> row.getString(1)))
                .containsExactlyInAnyOrder("COMMITTED", "ROLLED_BACK");
    }

    @Test
    void oldRowsGoAndTheirSumsStay() {
        for (int i = 0; i < 10; i++) {
            String gid = gid("new", i);
            fresh.enter(gid, Status.COMMITTED, "");
            row(gid, "new", "yes", "", i < 4 ? 200_000 : 1_000);
        }
        checker.round();
        // What a takeover moves, and what a person has settled, is needed to the end.
        records.update("update holdfast_journal set taken = 'submitted' where gid = ?", gid("new", 0));
        records.update("update holdfast_journal set problem = 'p', settled = 's' where gid = ?", gid("new", 1));

        assertThat(records.forget(java.time.Duration.ofMinutes(1))).isEqualTo(2);
        assertThat(records.forget(java.time.Duration.ofMinutes(1))).isZero();
        assertThat(evidence.sql().rows("select sum(requests) from holdfast_sums where told = 'yes'",
                row -> row.getLong(1)))
                .containsExactly(2L);
    }

    @Test
    void bypassScanBlocksWhileItFailsAndThenRecordsWhatItMissed() throws Exception {
        try (EngineMock dtm = new EngineMock()) {
            dtm.answers.put("all?limit=1000&position=", Map.of("transactions",
                    List.of(Map.of("gid", "z-bypass"), Map.of("gid", "z-unrelated"))));
            BypassScan scan = new BypassScan(new DtmClient(new Http(dtm.url(), "")),
                    new Watched("old", Mode.SAGA, old, gid -> ageOf(gid.equals("z-bypass"))), evidence, records,
                    checker.duplicates(),
                    Duration.ZERO);
            dtm.status = 500;
            scan.scan();
            assertThat(scan.obstacle().orElseThrow()).contains("callers", "status 500");

            dtm.status = 200;
            scan.scan();
            assertThat(evidence.findAll(List.of(JournalId.ofGid("z-bypass"), JournalId.ofGid("z-unrelated"))))
                    .extracting(OpenRow::gid).containsExactly("z-bypass");
        }
    }

    @Test
    @Tag("extended")
    void oppositeDecisionIsReportedWhileCallsArePending() {
        old.enter("g", Status.COMMITTING, "");
        row("g", "old", "", "", 1_000);
        records.update("update holdfast_journal set state = 'ROLLED_BACK'");

        awaitProblems(1);
        assertThat(evidence.problems(1).getFirst().problem()).contains("COMMITTING");
    }

    @Test
    @Tag("extended")
    void commitThatSkipsAConfirmNeedsManualReview() throws IOException {
        try (EngineMock dtm = watchDtm()) {
            row("g", "old", "yes", "", 0);
            dtm.answers.put("query?gid=g", unconfirmedTcc("submitted"));
            checker.round();
            assertThat(dtm.requests).filteredOn(request -> request.contains("query")).hasSize(1);

            dtm.answers.put("query?gid=g", unconfirmedTcc("succeed"));
            awaitProblems(1);

            assertThat(evidence.problems(1).getFirst().problem()).contains("never confirmed");
        }
    }

    @Test
    void lostProxyRequestIsClosedWithoutWritingToDtmAndARetryReopensIt() throws IOException {
        try (EngineMock dtm = watchDtm()) {
            row("g", "old", "", "", TimeUnit.MINUTES.toMillis(3));
            checker.round();

            assertThat(evidence.open(1)).isEmpty();
            assertThat(dtm.requests).allMatch(request -> request.startsWith("GET"));

            new Journal(database, "s", "a").tell(new Note(JournalId.ofGid("g"), "old", "later", "", "@msg", 1, false),
                    false);
            assertThat(evidence.open(1)).hasSize(1);
        }
    }

    private EngineMock watchDtm() throws IOException {
        EngineMock dtm = new EngineMock();
        checker.close();
        checker = new Checker(evidence, records,
                List.of(new Watched("old", Mode.TCC, Engine.dtm(dtm.url()), gid -> ageOf(missing.contains(gid)))));
        return dtm;
    }

    private static Map<String, Object> unconfirmedTcc(String status) {
        return Map.of("transaction", Map.of("gid", "g", "trans_type", "tcc", "status", status),
                "branches", List.of(Map.of("branch_id", "01", "op", "confirm", "status", "prepared")));
    }

    @Test
    void gidOnTwoEnginesRemainsAMismatchUntilItIsSettled() {
        for (String gid : List.of("listed", "unlisted", "taken-over", "blocked")) {
            row(gid, "new", "later", "@tcc", 1_000);
            fresh.enter(gid, Status.ROLLED_BACK, "");
        }
        old.enter("listed", Status.COMMITTED, "");
        old.records.put("unlisted", new Finding("unlisted", Status.COMMITTED, "", ""));
        old.records.put("taken-over", new Finding("taken-over", Status.ROLLED_BACK, "timeout", ""));
        old.records.put("blocked", new Finding("blocked", Status.ROLLED_BACK, "nobody began it in time", ""));
        records.update("update holdfast_journal set left_upstream = 'old' where gid = 'taken-over'");

        checker.round();
        assertThat(evidence.problems(10)).extracting(OpenRow::gid).containsExactlyInAnyOrder("listed", "unlisted");

        records.settle(JournalId.ofGid("listed"), "refunded", false);
        checker.round();
        assertThat(evidence.problems(10)).extracting(OpenRow::gid).containsExactly("unlisted");
    }

    @Test
    void copiedOutcomeIsNoDuplicate() {
        for (String gid : List.of("copied", "retried", "twice")) {
            old.enter(gid, Status.COMMITTED, "");
            fresh.enter(gid, Status.COMMITTED, "");
            row(gid, gid.equals("retried") ? "new" : "old", "yes", "", 1_000);
        }
        fresh.copies.addAll(List.of("copied", "retried"));

        checker.round();

        assertThat(evidence.problems(100)).extracting(OpenRow::gid).containsExactly("twice");
    }

    @Test
    void retryWithAnotherSpellingLeavesNoEntry() {
        old.records.put("order-1", new Finding("ORDER-1", Status.BROKEN, "stopped", ""));
        row("order-1", "old", "yes", "", 1_000);

        checker.round();

        assertThat(evidence.find(JournalId.ofGid("order-1"))).isNull();
    }

    private static OptionalLong ageOf(boolean isMissing) {
        return isMissing ? OptionalLong.of(0) : OptionalLong.empty();
    }
}
