package io.holdfast.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.HttpMethod;
import io.holdfast.router.internal.journal.JournalId;
import java.time.Instant;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The proxy at drain and after finish. */
@Tag("extended")
@Timeout(120)
class RetirementIT {

    private static final String DRAIN = "{'default': 'holdfast'}";

    private final TestProxy proxy = new TestProxy();

    @AfterEach
    void close() {
        proxy.close();
    }

    private void finish() {
        proxy.rules(DRAIN);
        proxy.sql.update(
                "update holdfast_rules set changed_by = ?, reason = ?, changed_at_millis = " + proxy.database.now()
                        + " where service = ? and revision = 3",
                "migrate finish", "sources idle since 1970-01-01T00:00:00Z", proxy.service);
    }

    private void stopOldEngineAfterADirectCall() throws Exception {
        proxy.old.created = Instant.now().minusSeconds(30);
        proxy.old.gids.add(proxy.service + "direct");
        proxy.rules(DRAIN);
        proxy.start();
        proxy.old.close();
        assertThat(proxy.publish("new")).contains("the gid may exist");
    }

    private void assertOnlyTheNewGidRuns() {
        assertThat(proxy.publish("direct")).doesNotContain("SUCCESS");
        assertThat(proxy.fresh.calls).extracting(Call::gid).containsExactly(proxy.service + "new");
    }

    @Test
    void aConflictIsRefusedUnlessTheMigrationIsFinished() throws Exception {
        proxy.rules(DRAIN);
        proxy.start();
        proxy.fresh.subscriber = "http://127.0.0.1/b";
        assertThat(proxy.publish("a")).contains("unavailable", "only the new engine has http://127.0.0.1/b");

        finish();
        assertThat(proxy.publish("a")).contains("SUCCESS");
        proxy.old.close();
        assertThat(proxy.publish("b")).contains("SUCCESS");
        assertThat(proxy.send(AggregatedHttpRequest.of(HttpMethod.GET, Call.REST + "subscribe?topic=news&url=c"))
                .status().code()).isEqualTo(200);

        proxy.rules("{'default': 'holdfast', 'rules': []}");
        assertThat(proxy.publish("c")).contains("SUCCESS");
        proxy.rules("{'default': 'holdfast', 'rules': [{'merchant_id': 'm', 'upstream': 'dtm', 'weight': 100}]}");
        assertThat(proxy.publish("d")).contains("the engines disagree");
        assertThat(proxy.old.calls).isEmpty();
    }

    @Test
    void finishAdmitsNewGidsAtOnce() throws Exception {
        stopOldEngineAfterADirectCall();
        finish();

        assertThat(proxy.publish("new")).contains("SUCCESS");
        assertOnlyTheNewGidRuns();
    }

    @Test
    void drainAdmitsNewGidsAfterTheQuietPeriod() throws Exception {
        stopOldEngineAfterADirectCall();
        proxy.sql.update("update holdfast_gid_scans set unsafe_until_millis = covered_to_millis + 500 where source = ?",
                JournalId.hash(proxy.service + "\ndtm"));

        while (!proxy.publish("new").contains("SUCCESS")) {
            assertThat(Thread.currentThread().isInterrupted()).isFalse();
        }
        assertOnlyTheNewGidRuns();
    }

    @Test
    void retryOfAFinishedTransactionGetsItsOutcomeAfterTheOldEngineIsGone() throws Exception {
        proxy.rules("{'default': 'dtm'}");
        proxy.start();
        assertThat(proxy.publish("old")).contains("SUCCESS");
        assertThat(proxy.journal("upstream")).containsExactly("dtm");
        proxy.sql.update("update holdfast_journal set state = 'COMMITTED' where service = ?", proxy.service);
        finish();
        proxy.old.close();

        assertThat(proxy.publish("old")).contains("already_finished", "committed").doesNotContain("current status",
                "FAILURE");
        assertThat(proxy.fresh.calls).isEmpty();

        proxy.fresh.gids.add(proxy.service + "old");
        proxy.fresh.respondWith(409, "copied_outcome");
        assertThat(proxy.publish("old")).contains("copied_outcome");
    }
}
