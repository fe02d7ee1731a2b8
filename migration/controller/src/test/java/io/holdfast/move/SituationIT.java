package io.holdfast.move;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.holdfast.migration.MigrationException;
import io.holdfast.migration.Tables;
import io.holdfast.migration.settings.Step;
import io.holdfast.move.TestJournal.Kind;
import io.holdfast.move.data.Side;
import io.holdfast.router.internal.journal.Change;
import io.holdfast.router.internal.journal.JournalId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What is judged, and what happens to rules that change meanwhile, on real databases. */
class SituationIT {

    private static final String GATES = "gates: {window: 60s, least: 20, slow: 100%}\n";
    private static final long HOUR = 3_600_000;

    @ParameterizedTest
    @EnumSource(Kind.class)
    void whatFailedBeforeAWayBackDoesNotCountAgain(Kind kind) {
        try (TestJournal journal = new TestJournal(kind, "again", GATES)) {
            journal.go("20%");
            journal.requests("dtm", 30, "yes", 10, 0);
            journal.requests("holdfast", 30, "unknown", 10, 0);
            assertThat(journal.levels()).containsEntry("failed", "BAD_AT_ONCE");

            Changes.back(journal.context, "test", "test");
            assertThat(Situation.of(journal.context).step()).isNull();
            journal.go("20%");
            journal.requests("holdfast", 5, "yes", 10, 0);

            assertThat(journal.levels()).containsEntry("failed", "GOOD").containsEntry("least", "WAIT");
        }
    }

    @Test
    void failuresOutsideTheWindowCountForNeitherEngine() {
        try (TestJournal journal = new TestJournal(Kind.POSTGRESQL, "window", GATES)) {
            journal.go("20%");
            journal.age(HOUR);
            journal.requests("holdfast", 15, "unknown", 10, HOUR / 2);
            journal.requests("holdfast", 1, "yes", 10, 0);
            assertThat(journal.levels()).containsEntry("failed", "GOOD");

            journal.requests("dtm", 20, "unknown", 10, HOUR / 2);
            journal.requests("holdfast", 2, "unknown", 10, 0);
            assertThat(journal.levels()).containsEntry("failed", "WAIT");
            journal.requests("holdfast", 8, "unknown", 10, 0);
            assertThat(journal.levels()).containsEntry("failed", "BAD_AT_ONCE");
        }
    }

    @Test
    void directCallersCountInTheWindowInWhichTheyCalled() throws Exception {
        try (EngineMock dtm = new EngineMock();
                TestJournal journal = new TestJournal(Kind.POSTGRESQL, "direct",
                        GATES + "upstreams: [{name: east, engine: '" + dtm.url() + "', flows: [/sell]}]");
                Guard guard = new Guard(journal.context)) {
            Map<String, String> old = Map.of("gid", "earlier", "trans_type", "saga", "status", "submitted",
                    "create_time",
                    Instant.now().minusMillis(HOUR).toString());
            dtm.answers.put("query?gid=earlier", Map.of("transaction", old, "branches",
                    List.of(Map.of("op", "action", "url", "http://shop/sell"))));
            dtm.answers.put("all?limit=500&position=", Map.of("transactions", List.of(old)));
            journal.go("0%");
            guard.start();
            assertTimeoutPreemptively(Duration.ofSeconds(30), () -> {
                while (journal.context.evidence().find(JournalId.ofGid("earlier")) == null) {
                    LockSupport.parkNanos(10_000_000);
                }
            });
            assertThat(journal.levels()).containsEntry("callers", "GOOD");
        }
    }

    @ParameterizedTest
    @EnumSource(Kind.class)
    void nothingAdvancesWhenRequestsHaveStopped(Kind kind) {
        try (TestJournal journal = new TestJournal(kind, "silent", GATES + "hold: {0%: 0s}\n")) {
            journal.go("20%");
            journal.age(HOUR);
            journal.requests("holdfast", 30, "yes", 10, HOUR / 2);
            Step next = Step.parse("50%");
            assertThat(Situation.of(journal.context).obstacles(next)).singleElement().asString()
                    .contains("no request has reached holdfast for 30 min");

            journal.requests("holdfast", 1, "yes", 10, 0);
            assertThat(Situation.of(journal.context).obstacles(next)).isEmpty();
        }
    }

    /** Long after 100 % the requests of the old side are deleted, and only their sums say how often it failed. */
    @ParameterizedTest
    @EnumSource(Kind.class)
    void theOldSideIsJudgedByItsLastRequests(Kind kind) {
        try (TestJournal journal = new TestJournal(kind, "sums", GATES)) {
            journal.go("100%");
            journal.age(HOUR);
            journal.requests("holdfast", 92, "yes", 10, 0);
            journal.requests("holdfast", 8, "unknown", 10, 0);
            assertThat(journal.levels()).containsEntry("failed", "BAD_AT_ONCE");

            journal.context.records().update("insert into holdfast_sums (service, rules, upstream, told, reason,"
                    + " under_millis, requests) values ('sums', 1, 'dtm', 'yes', '', 12, 9500),"
                    + " ('sums', 1, 'dtm', 'unknown', '', 12, 500)");
            assertThat(journal.levels()).containsEntry("failed", "GOOD");
            assertThat(journal.context.evidence().deleted("dtm").percentile(0.95)).isBetween(10L, 13L);
        }
    }

    @ParameterizedTest
    @EnumSource(Kind.class)
    void rulesThatNoProcessFollowsChangeNothing(Kind kind) {
        try (TestJournal journal = new TestJournal(kind, "typo", GATES)) {
            journal.go("20%");
            journal.context.records()
                    .update("insert into holdfast_rules (service, revision, document) values ('typo', 2,"
                            + " '{\"rules\": [{\"upstream\": \"holdfst\", \"weight\": 100}]}')");

            Situation now = Situation.of(journal.context);
            assertThat(now.step()).hasToString("20%");
            assertThat(now.sendsToNew()).isTrue();
            assertThat(now.troubles())
                    .anyMatch(trouble -> trouble.contains("revision 2") && trouble.contains("holdfst"));
            assertThat(String.join("\n", StatusText.lines(now, java.util.List.of(), false))).contains("by SQL");
        }
    }

    @ParameterizedTest
    @EnumSource(Kind.class)
    void oneWrongQueryOrRowStopsNoGate(Kind kind) {
        try (TestJournal journal = new TestJournal(kind, "wrong",
                "gates: {window: 60s, least: 20, sql: [select nothing from nowhere, select 1]}\n")) {
            journal.go("20%");
            journal.requests("holdfast", 1, "yes", -5, 0);
            journal.requests("holdfast", 1, "yes", null, 0);

            assertThat(Situation.of(journal.context).verdicts()).filteredOn(verdict -> verdict.gate().equals("sql"))
                    .extracting(verdict -> verdict.level().name()).containsExactly("WAIT", "BAD_AT_ONCE");
            assertThat(journal.levels()).containsEntry("failed", "GOOD");
        }
    }

    @ParameterizedTest
    @EnumSource(Kind.class)
    @Tag("extended")
    void rowsAreDeletedAndWhatIsMissingIsNamed(Kind kind) {
        try (TestJournal journal = new TestJournal(kind, "delete", GATES)) {
            assertThat(new Tables(journal.context.database()).missing()).isEmpty();

            journal.requests("dtm", 3, "yes", 10, HOUR);
            assertThat(journal.context.records().forget(java.time.Duration.ofMinutes(1))).isEqualTo(3);
            assertThat(journal.context.evidence().deleted("dtm").requests()).as("rules 0 came without the library")
                    .isZero();
            journal.go("0%");
            journal.requests("dtm", 3, "unknown", 10, HOUR);
            journal.context.records()
                    .update("update holdfast_journal set state = 'ROLLED_BACK' where service = 'delete'");
            assertThat(journal.context.records().forget(java.time.Duration.ofMinutes(1))).isEqualTo(3);
            assertThat(journal.context.evidence().deleted("dtm").failed()).isEqualTo(3);
        }
    }

    @Test
    void anAdvanceDoesNotUndoAWayBack() {
        try (TestJournal journal = new TestJournal(Kind.POSTGRESQL, "race", GATES)) {
            journal.go("20%");
            long judged = Situation.of(journal.context).row().revision();
            Changes.back(journal.context, "another guard", "it fails");

            assertThatThrownBy(() -> Changes.go(journal.context, judged, journal.context.settings(), Step.parse("50%"),
                    true, "guard", "the gates are good")).isInstanceOf(MigrationException.class);
            assertThat(Situation.of(journal.context).step()).isNull();
        }
    }

    @Test
    void theWayBackWinsAgainstOtherChanges() throws Exception {
        try (TestJournal journal = new TestJournal(Kind.POSTGRESQL, "busy", GATES);
                TestJournal other = new TestJournal(Kind.POSTGRESQL, "busy", GATES)) {
            AtomicBoolean isOver = new AtomicBoolean();
            Thread writer = Thread.ofPlatform().start(() -> {
                while (!isOver.get()) {
                    other.context.rules().enter(other.context.rules().latest().revision(), Change.override("{}",
                            "etcd",
                            ""));
                }
            });
            try {
                for (int i = 0; i < 100; i++) {
                    assertThat(Changes.back(journal.context, "test", "at night")).isPositive();
                }
            } finally {
                isOver.set(true);
                writer.join();
            }
        }
    }

    /** A guard judges every five seconds, and a day can have millions of rows. */
    @Test
    void oldRowsCostNothing() {
        String url = Kind.POSTGRESQL.url() + "&ApplicationName=speed";
        long before;
        try (TestJournal journal = new TestJournal(Kind.POSTGRESQL, "speed", GATES)) {
            journal.go("20%");
            journal.age(24 * HOUR);
            journal.context.records()
                    .update("insert into holdfast_journal (id, service, gid, upstream, rules, instance,"
                            + " state, began_at_millis, told, took_millis) select 'old' || i, 'speed', 'gid', 'dtm', 1, 'a',"
                            + " 'COMMITTED', ? - i, 'yes', 7 from generate_series(1, 20000) i",
                            journal.context.evidence().now() - HOUR);
            journal.requests("dtm", 20, "yes", 10, 0);
            journal.requests("holdfast", 20, "yes", 10, 0);
            journal.context.records().update("analyze holdfast_journal");
        }
        try (TestJournal journal = new TestJournal(Kind.POSTGRESQL, "speed", GATES)) {
            before = read(journal);
            try (Context guard = new Context(io.holdfast.migration.settings.MoveFile.parse("test",
                    TestJournal.settings("speed", url, GATES)), name -> null)) {
                assertThat(Situation.of(guard).step()).hasToString("20%");
                guard.evidence().problems(50);
                guard.evidence().open(5_000);
                guard.records().forget(java.time.Duration.ofDays(2));
            }
            // A connection reports what it has read when it ends.
            while (number(journal, "select count(*) from pg_stat_activity where application_name = 'speed'") > 0) {
                Thread.onSpinWait();
            }
            assertThat(read(journal) - before).as("rows and entries that were read").isBetween(1L, 5_000L);
        }
    }

    private static long read(TestJournal journal) {
        return number(journal, "select (select sum(seq_tup_read) from pg_stat_user_tables where relname ="
                + " 'holdfast_journal') + (select sum(idx_tup_read) from pg_stat_user_indexes where relname ="
                + " 'holdfast_journal')");
    }

    private static long number(TestJournal journal, String sql) {
        return journal.context.evidence().sql().rows(sql, row -> row.getLong(1)).getFirst();
    }

    @ParameterizedTest
    @EnumSource(Kind.class)
    void acceptedTransactionsThatRunLongAreNotFailures(Kind kind) {
        try (TestJournal journal = new TestJournal(kind, "callers", GATES)) {
            journal.go("20%");
            journal.age(HOUR);
            journal.requests("holdfast", 20, "later", 10, 15_000);
            journal.context.records()
                    .update("update holdfast_journal set state = 'WRITING', facts = '@tcc' where service = 'callers'");

            Side tcc = Situation.of(journal.context).fresh().ofClass("@tcc");
            assertThat(tcc.undecided()).isEqualTo(20);
            assertThat(tcc.failed()).isZero();
        }
    }

    @ParameterizedTest
    @EnumSource(Kind.class)
    void backlogBlocksAndRollsBackOnlyIfTheOldEngineDoesBetter(Kind kind) {
        try (TestJournal journal = new TestJournal(kind, "backlog", "gates: {window: 10m, least: 5}")) {
            journal.go("50%");
            journal.age(HOUR);
            List<String> gids = journal.messages("holdfast", 20, 30_000);
            TestJournal.unfinished(gids, 30_000, Map.of("lastError", "no instance"));
            assertThat(journal.levels()).containsEntry("backlog", "WAIT");
            assertThat(Situation.of(journal.context).obstacles(Step.parse("100%")))
                    .containsExactly(
                            "holdfast cannot complete 20 transactions, such as backlog0 (service:stock: no instance)");

            List<String> baseline = journal.messages("dtm", 20, 30_000);
            assertThat(journal.levels()).containsEntry("backlog", "BAD");

            baseline.forEach(gid -> TestJournal.ENGINE.answers.put("query?gid=" + gid,
                    Map.of("transaction", Map.of("gid", gid, "status", "submitted"))));
            assertThat(journal.levels()).containsEntry("backlog", "WAIT");
        }
    }

    @Test
    void delayedRunningImportedAndUnrelatedTransactionsCauseNoRollback() {
        try (TestJournal journal = new TestJournal(Kind.POSTGRESQL, "patient", "gates: {window: 10m}")) {
            journal.go("50%");
            journal.age(HOUR);
            journal.messages("dtm", 20, 30_000);
            List<String> gids = journal.messages("holdfast", 20, 30_000);
            Map.<Map<String, ?>, String>of(Map.of(), "BAD",
                    Map.of("dueAt", Instant.now().plusMillis(HOUR).toString()), "GOOD",
                    Map.of("lastError", "ongoing"), "GOOD", Map.of("state", "TRYING"), "GOOD",
                    Map.of("labels", Map.of("dtm-create-time", Instant.EPOCH.toString())), "WAIT")
                    .forEach((fields, level) -> {
                        TestJournal.unfinished(gids, 30_000, fields);
                        assertThat(journal.levels()).as("%s", fields).containsEntry("backlog", level);
                    });
            TestJournal.unfinished(List.of("of-another-service"), 30_000, Map.of());
            assertThat(journal.levels()).containsEntry("backlog", "GOOD");
        }
    }

    @ParameterizedTest
    @EnumSource(Kind.class)
    void tccThatCommittedWithoutAProxiedSubmitBlocksAdvancing(Kind kind) {
        try (TestJournal journal = new TestJournal(kind, "split", "gates: {window: 10m}")) {
            journal.go("0%");
            journal.requests("dtm", 1, "later", 10, 15_000);
            journal.context.records().update("update holdfast_journal set facts = '@msg' where service = 'split'");
            assertThat(journal.levels()).as("a callback can submit a message").containsEntry("split", "GOOD");
            journal.context.records().update("update holdfast_journal set facts = '@tcc+wait' where service = 'split'");
            assertThat(journal.levels()).containsEntry("split", "WAIT");
        }
    }

    @ParameterizedTest
    @EnumSource(Kind.class)
    void commitThatItsClientStillAwaitsDoesNotExpire(Kind kind) {
        try (TestJournal journal = new TestJournal(kind, "awaited", "")) {
            Map<String, Integer> deletedByEntry = Map.of("told = 'unknown', facts = null", 0,
                    "told = null, facts = null", 0,
                    "told = 'later', facts = null, attempts = 2", 0,
                    "told = 'later', facts = null, left_upstream = 'dtm'", 0,
                    "told = 'later', facts = null", 1, "told = 'unknown'", 1, "facts = null, attempts = 2", 1);
            deletedByEntry.forEach((columns, deleted) -> {
                String gid = journal.messages("holdfast", 1, 72 * HOUR).getFirst();
                journal.context.records().update("update holdfast_journal set " + columns + " where gid = ?", gid);
                assertThat(journal.context.records().forget(journal.context.settings().keep())).as(columns)
                        .isEqualTo(deleted);
            });
        }
    }
}
