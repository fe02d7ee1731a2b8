package io.holdfast.move.takeover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.migration.dtm.DtmSnapshot;
import io.holdfast.move.EngineMock;
import io.holdfast.move.TestJournal;
import io.holdfast.move.data.Evidence;
import io.holdfast.move.data.OpenRow;
import io.holdfast.move.data.Records;
import io.holdfast.move.takeover.Takeover.Result;
import io.holdfast.router.internal.dtm.DtmClient;
import io.holdfast.router.internal.dtm.Http;
import io.holdfast.router.internal.journal.Database;
import io.holdfast.router.internal.journal.JournalId;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The order of a takeover's steps, and its recovery, with a real journal. */
class TakeoverStepsIT {

    private final String gid = UUID.randomUUID().toString();
    private final EngineMock dtm;
    private final EngineMock holdfast;
    private final HikariDataSource pool = new HikariDataSource();
    private final Database database;
    private final TakeoverJournal journal;
    private Takeover takeover;

    TakeoverStepsIT() throws IOException {
        dtm = new EngineMock();
        holdfast = new EngineMock();
        pool.setJdbcUrl(TestJournal.Kind.POSTGRESQL.url());
        database = new Database(pool);
        journal = journal(gid);
        takeover = takeover(new Takeover.Confirmed(true, Duration.ofSeconds(3), Set.of()));
    }

    private Takeover takeover(Takeover.Confirmed confirmed) {
        return new Takeover(new DtmClient(new Http(dtm.url(), "")), List.of(),
                new DtmClient(new Http(holdfast.url(), "")), journal, new TakeoverCopies(database),
                confirmed,
                new Takeover.Waits(Duration.ZERO, Duration.ZERO));
    }

    private TakeoverJournal journal(String service) {
        return new TakeoverJournal(new Evidence(database, service), new Records(database, service), "dtm", "holdfast");
    }

    @AfterEach
    void close() {
        dtm.close();
        holdfast.close();
        database.close();
        pool.close();
    }

    /** An earlier run was killed after it had noted the transaction. */
    private void noted(String type, String status, String options) {
        journal.note(gid, "submitted");
        dtm.answers.put("query?gid=" + gid, Map.of("transaction", Map.of("gid", gid, "trans_type", type, "status",
                status, "options", options, "query_prepared", "/callback")));
    }

    private Result take() throws Exception {
        Map<String, Result> results = takeover.takeAll((reported, result) -> assertThat(reported).isEqualTo(gid));
        assertThat(results).containsOnlyKeys(gid);
        return Objects.requireNonNull(results.get(gid));
    }

    @Test
    void failedImportIsResumedAndOtherServicesAreIgnored() throws Exception {
        noted("tcc", "failed", "");
        journal("other-service").note("other-" + gid, "submitted");
        holdfast.status = 409;
        assertThat(take().kind()).isEqualTo(Result.Kind.INCOMPLETE);
        assertThat(takeover.list()).extracting(Takeover.Open::gid).containsExactly(gid);

        holdfast.status = 200;
        assertThat(take()).isEqualTo(Result.MOVED);
        // A concurrent run completes it too.
        journal.complete(gid);

        OpenRow row = Objects.requireNonNull(new Evidence(database, gid).find(JournalId.ofGid(gid)));
        assertThat(row.leftUpstream()).isEqualTo("dtm");
        assertThat(row.upstream()).isEqualTo("holdfast");
        assertThat(row.isTaken()).isFalse();
    }

    /** Runs a takeover that fails after its stop, and lets dtm delete the transaction. Returns the imports of later runs. */
    private List<String> interruptAndExpire(String type, boolean isStopAcknowledged) throws Exception {
        Map<String, Object> open = Map.of("gid", gid, "trans_type", type, "status", "submitted");
        journal.note(gid, "submitted");
        dtm.answers.put("query?gid=" + gid, Map.of("transaction", open, "branches",
                List.of(Map.of("branch_id", "01", "op", "action", "status", "prepared", "bin_data", "NDI="))));
        dtm.listener = (path, body) -> {
            if (path.equals("forceStop") && !isStopAcknowledged || dtm.answers.isEmpty()) {
                dtm.status = 500;
            } else if (path.equals("forceStop")) {
                dtm.answers.clear();
            }
        };
        assertThat(take().kind()).isEqualTo(Result.Kind.INCOMPLETE);
        assertThat(dtm.requests).anyMatch(request -> request.contains("forceStop"));

        dtm.listener = (path, body) -> {
        };
        dtm.status = 200;
        dtm.answers.clear();
        List<String> imports = new CopyOnWriteArrayList<>();
        holdfast.listener = (path, body) -> imports.add(body);
        return imports;
    }

    @ParameterizedTest
    @CsvSource({"saga, true", "msg, true", "msg, false", "tcc, false"})
    void transactionThatDtmHasDeletedIsImportedFromTheJournal(String type, boolean isStopAcknowledged)
            throws Exception {
        List<String> imports = interruptAndExpire(type, isStopAcknowledged);

        assertThat(take()).isEqualTo(Result.MOVED);
        assertThat(imports).singleElement().asString().contains(gid, "submitted", "NDI=");
        assertThat(journal.incomplete()).isEmpty();
        assertThat(new TakeoverCopies(database).find(gid)).isEmpty();
    }

    @Test
    void sagaThatDtmMayHaveRolledBackNeedsAConfirmation() throws Exception {
        List<String> imports = interruptAndExpire("saga", false);

        assertThat(take().text()).contains("--stopped");
        assertThat(imports).isEmpty();

        takeover = takeover(new Takeover.Confirmed(true, null, Set.of(gid)));
        assertThat(take()).isEqualTo(Result.MOVED);
    }

    @ParameterizedTest
    @EnumSource(TestJournal.Kind.class)
    void copyKeepsALargeTransaction(TestJournal.Kind kind) throws Exception {
        dtm.answers.put("query?gid=" + gid, Map.of("transaction", Map.of("gid", gid), "branches",
                List.of(Map.of("url", "\0\uD83D\uDE00".repeat(100_000)))));
        DtmSnapshot snapshot = DtmSnapshot.of(new DtmClient(new Http(dtm.url(), "")), gid);
        try (HikariDataSource source = new HikariDataSource()) {
            source.setJdbcUrl(kind.url());
            source.setTransactionIsolation("TRANSACTION_READ_COMMITTED");
            try (Database tables = new Database(source)) {
                new TakeoverCopies(tables).save(gid, snapshot);
                assertThat(new TakeoverCopies(tables).find(gid)).contains(snapshot);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {400, 409, 503})
    void nothingIsStoppedWithoutASuccessfulDryRun(int status) throws Exception {
        noted("saga", "submitted", "");
        holdfast.status = status;

        assertThat(take().kind()).isNotEqualTo(Result.Kind.DONE);
        assertThat(dtm.requests).noneMatch(request -> request.contains("forceStop"));
    }

    @Test
    void transactionThatCannotBeStoppedSafelyIsReleased() throws Exception {
        noted("saga", "submitted", "{\"timeout_to_fail\":600}");

        assertThat(take().text()).contains("did not pause");
        assertThat(dtm.requests).noneMatch(request -> request.contains("forceStop"));
        assertThat(journal.incomplete()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"0, '', true", "130, '', false", "0, /other, false"})
    void recentDirectCallerOfTheSameFlowPreventsTheStop(int ageSeconds, String flow, boolean isSkipped)
            throws Exception {
        noted("tcc", "submitted", "");
        Map<String, Object> direct = Map.of("gid", "direct", "status", "succeed", "steps",
                List.of(Map.of("action", flow)), "create_time", Instant.now().minusSeconds(ageSeconds).toString());
        dtm.answers.put("all?limit=1000&position=", Map.of("transactions", List.of(direct)));
        dtm.answers.put("query?gid=direct", Map.of("transaction", direct));

        assertThat(take().text().contains("directly on dtm")).isEqualTo(isSkipped);
        assertThat(dtm.requests.stream().noneMatch(request -> request.contains("forceStop"))).isEqualTo(isSkipped);
    }

    @Test
    void stopThatDtmUndoesLeavesTheTakeoverIncomplete() throws Exception {
        noted("tcc", "submitted", "");

        assertThat(take().text()).contains("still processing");
        assertThat(journal.incomplete()).containsExactly(gid);
    }

    @Test
    void transactionThatDtmHasFinishedIsNotImported() throws Exception {
        noted("tcc", "succeed", "");

        assertThat(take()).isEqualTo(Result.ENDED);
        assertThat(holdfast.requests).isEmpty();
        assertThat(journal.incomplete()).isEmpty();
    }

    @Test
    void entryOfAnotherGidIsNeverUsed() {
        String suffix = JournalId.hash(gid);
        journal.note("shop-pay-" + suffix, "submitted");

        assertThat(journal.collides("shop-ship-" + suffix)).isTrue();
        assertThat(journal.notedStatus("shop-ship-" + suffix)).isEmpty();
        assertThatThrownBy(() -> journal.note("shop-ship-" + suffix, "submitted")).hasMessageContaining("another gid");
    }

    @ParameterizedTest
    @CsvSource({"0, 1, true", "-pay, 0, true", "001, 2, true", "1, 2, false", "x, 0, false"})
    void transactionWithHiddenBranchesIsNotStopped(String suffix, int visibleRows, boolean isSkipped) throws Exception {
        journal.note(gid, "submitted");
        dtm.answers.put("query?gid=" + gid,
                Map.of("transaction", Map.of("gid", gid, "trans_type", "msg", "status", "submitted"),
                        "branches", Collections.nCopies(visibleRows, Map.of("op", "action"))));
        dtm.answers.put("all?limit=1&position=",
                Map.of("transactions", List.of(Map.of("gid", gid)), "next_position", gid));
        dtm.answers.put("all?limit=100&position=" + gid, Map.of("transactions", List.of(Map.of("gid", gid + suffix))));

        assertThat(take().text().contains("hides its branches")).isEqualTo(isSkipped);
        assertThat(dtm.requests.stream().noneMatch(request -> request.contains("forceStop"))).isEqualTo(isSkipped);
    }

    @Test
    void finishedDirectWorkflowWithoutANameProtectsEveryWorkflow() throws Exception {
        Map<String, Object> direct = Map.of("gid", "direct", "trans_type", "workflow", "status", "succeed",
                "update_time", Instant.now().toString());
        dtm.answers.put("all?limit=1000&position=", Map.of("transactions", List.of(direct)));
        dtm.answers.put("query?gid=direct", Map.of("transaction", direct));
        dtm.answers.put("query?gid=" + gid, Map.of("transaction",
                Map.of("gid", gid, "trans_type", "workflow", "custom_data", "{\"name\":\"order\"}")));
        DtmClient client = new DtmClient(new Http(dtm.url(), ""));

        assertThat(
                new DirectCallers(client, List.of(), journal).find(new Unfinished(DtmSnapshot.of(client, gid), null)))
                .contains("direct");
    }

    @ParameterizedTest
    @CsvSource({"tcc, submitted, false, --callers-moved", "workflow, prepared, false, --callers-moved",
            "saga, submitted, true, --request-timeout", "tcc, submitted, true, ''", "saga, aborting, false, ''"})
    void stopRequiresTheFactsThatDtmDoesNotExpose(String type, String status, boolean isRouted, String option)
            throws Exception {
        takeover = takeover(new Takeover.Confirmed(false, null, Set.of()));
        noted(type, status, "{\"timeout_to_fail\":600}");
        if (isRouted) {
            new Records(database, gid).update("update holdfast_journal set instance = 'proxy' where gid = ?", gid);
        }

        assertThat(take().text()).contains(option);
        assertThat(dtm.requests.stream().anyMatch(request -> request.contains("forceStop")))
                .isEqualTo(option.isEmpty());
    }
}
