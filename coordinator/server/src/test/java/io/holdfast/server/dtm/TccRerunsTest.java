package io.holdfast.server.dtm;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.server.testing.TestServer;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TccRerunsTest {
    private final TestServer server = TestServer.ready();

    @BeforeEach
    void registerTwoBranches() {
        server.coordinator.runsCore();
        assertThat(List.of(prepare("a"), register("01"), register("0101"), register("02"))).containsOnly(200);
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private int send(String endpoint, String fields) {
        return server.dtm(endpoint, "{\"gid\":\"g\",\"trans_type\":\"tcc\"" + fields + "}").status();
    }

    private int prepare(String tenant) {
        return send("prepare", ",\"branch_headers\":{\"tenant\":\"" + tenant + "\"}");
    }

    private int register(String id) {
        return send("registerBranch", ",\"branch_id\":\"" + id
                + "\",\"confirm\":\"http://127.0.0.1:1/a\",\"cancel\":\"http://127.0.0.1:1/b\"");
    }

    @Test
    void rerunCommitsOnlyAfterItHasRepeatedEveryBranch() {
        assertThat(List.of(prepare("a"), register("01"), send("submit", ""))).containsExactly(200, 200, 500);
        assertThat(List.of(register("02"), send("submit", ""))).containsOnly(200);
    }

    @Test
    void latePrepareIsHarmless() {
        assertThat(List.of(prepare("a"), send("submit", ""))).containsOnly(200);
    }

    @Test
    void rerunWithOtherHeadersIsRefused() {
        assertThat(prepare("b")).isEqualTo(409);
    }
}
