package io.holdfast.dtm;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.node.testing.TestServer;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

    @ParameterizedTest
    @CsvSource({"01 0101 02,200", "01 02,409", "01 0101,409"})
    void rerunCommitsOnlyIfItRepeatsEveryBranch(String repeated, int status) {
        assertThat(prepare("a")).isEqualTo(200);
        assertThat(Stream.of(repeated.split(" ", -1)).map(this::register)).containsOnly(200);

        assertThat(send("submit", "")).isEqualTo(status);
    }

    @Test
    void latePrepareIsHarmless() {
        assertThat(List.of(prepare("a"), send("submit", ""))).containsOnly(200);
    }

    @Test
    void rerunWithOtherHeadersIsRefused() {
        assertThat(prepare("b")).isEqualTo(409);
    }

    @Test
    void xaTransactionWithABranchCannotRunAgain() {
        String body = "{\"gid\":\"x\",\"trans_type\":\"xa\",\"branch_id\":\"01\",\"url\":\"http://127.0.0.1:1/a\"}";

        assertThat(Stream.of("prepare", "prepare", "registerBranch", "prepare", "submit")
                .map(endpoint -> server.dtm(endpoint, body).status()))
                .containsExactly(200, 200, 200, 500, 200);
    }

    @Test
    void refusedPrepareOfAnotherTypeIsNoRerun() {
        assertThat(server.dtm("prepare", "{\"gid\":\"g\",\"trans_type\":\"xa\"}").status()).isEqualTo(409);

        assertThat(List.of(register("01"), send("submit", ""))).containsOnly(200);
    }
}
