package io.holdfast.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Retries that differ from their first attempt or overlap it. */
@Tag("extended")
@Timeout(120)
class RetriesIT {

    private static final String DRAIN = "{'default': 'holdfast'}";

    private final TestProxy proxy = new TestProxy();

    @AfterEach
    void close() {
        proxy.close();
    }

    @Test
    void anotherSpellingDoesNotRunElsewhereDuringAnOutage() throws Exception {
        proxy.fresh.gids.add(proxy.service + "Straße");
        proxy.rules(DRAIN);
        proxy.start();
        assertThat(proxy.publish("Unscanned")).contains("SUCCESS");
        proxy.rules("{'default': 'dtm'}");
        proxy.fresh.close();

        assertThat(proxy.publish("strase")).doesNotContain("SUCCESS");
        assertThat(proxy.publish("unscanned")).doesNotContain("SUCCESS");
        assertThat(proxy.publish("new")).contains("SUCCESS");
        assertThat(proxy.old.calls).hasSize(1);
    }

    @Test
    void failureOfAnotherSpellingIsNotPassedOn() throws Exception {
        proxy.rules("{'default': 'dtm'}");
        proxy.start();
        proxy.old.gids.add(proxy.service + "stopped");
        proxy.old.storedSpelling = gid -> gid.replace("stopped", "STOPPED");
        proxy.old.script = call -> ScriptedEngine.json(409,
                Map.of("dtm_result", "FAILURE", "message", "current status 'failed', cannot sumbmit. FAILURE"));

        assertThat(proxy.publish("stopped")).contains("STOPPED").doesNotContain("FAILURE");
        assertThat(proxy.journal("upstream")).isEmpty();
    }

    @Test
    void slowerRunOfACommittedWorkflowIsNotRejected() throws Exception {
        proxy.start();
        proxy.old.gids.add(proxy.service);
        proxy.old.script = call -> ScriptedEngine.json(409,
                Map.of("dtm_result", "FAILURE", "message", "no trans. FAILURE"));
        String step = "{'trans_type': 'workflow', 'branch_id': '02', 'gid': '" + proxy.service + "'}";

        proxy.old.status = "succeed";
        assertThat(proxy.post(Call.REST + "registerBranch", step).contentUtf8()).contains("current status 'succeed'")
                .doesNotContain("FAILURE");
        proxy.old.status = "failed";
        assertThat(proxy.post(Call.REST + "registerBranch", step).contentUtf8()).contains("FAILURE");
    }
}
