package io.holdfast.move.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.move.EngineMock;
import io.holdfast.move.TestJournal.Kind;
import io.holdfast.move.data.Evidence;
import io.holdfast.move.data.Records;
import io.holdfast.move.dtm.DtmClient;
import io.holdfast.router.engine.Http;
import io.holdfast.router.journal.Database;
import io.holdfast.router.journal.JournalId;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

class TakeoverTwiceIT {

    private static void stopped(EngineMock engine, String gid) {
        engine.answers.put("query?gid=" + gid, Map.of("transaction", Map.of("gid", gid, "trans_type", "tcc", "status",
                "failed"), "branches", List.of()));
    }

    /** Two operators type the command, and another service has its journal in the same database. */
    @Test
    void whatAnotherRunHasMovedStaysAsItIs() throws Exception {
        HikariConfig config = new HikariConfig();
        config.setJdbcUrl(Kind.POSTGRESQL.url());
        config.setTransactionIsolation("TRANSACTION_READ_COMMITTED");
        try (HikariDataSource pool = new HikariDataSource(config);
                Database database = new Database(pool);
                EngineMock dtm = new EngineMock();
                EngineMock holdfast = new EngineMock()) {
            Records records = new Records(database, "twice");
            Evidence evidence = new Evidence(database, "twice");
            for (String service : List.of("twice", "of-others")) {
                String gid = "gid-" + service;
                stopped(dtm, gid);
                stopped(holdfast, gid);
                records.update("insert into holdfast_journal (id, service, gid, upstream, rules, instance,"
                        + " began_at_millis, taken) values (?, ?, ?, 'dtm', 1, 'a', 1, 'submitted')",
                        JournalId.ofGid(gid), service, gid);
            }
            Thread other = Thread.ofPlatform().start(() -> {
                while (dtm.requests.stream().noneMatch(request -> request.contains("forceStop"))) {
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
                }
                records.update("update holdfast_journal set taken = null, left_upstream = 'dtm', upstream = 'holdfast'"
                        + " where gid = 'gid-twice'");
            });

            Map<String, String> ended = new Takeover(new DtmClient(new Http(dtm.url(), ""), List.of()),
                    new DtmClient(new Http(holdfast.url(), ""), List.of()), evidence, records, "dtm", "holdfast")
                    .take(List.of());
            other.join();

            assertThat(ended).containsExactly(Map.entry("gid-twice", "moved"));
            assertThat(evidence.find(JournalId.ofGid("gid-twice"))).satisfies(row -> {
                assertThat(row.leftUpstream()).isEqualTo("dtm");
                assertThat(row.upstream()).isEqualTo("holdfast");
            });
        }
    }
}
