package io.holdfast.ingress.rest;

import static io.holdfast.testkit.server.Transactions.changed;
import static io.holdfast.testkit.server.Transactions.tcc;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.State;
import io.holdfast.core.Command;
import io.holdfast.node.testing.TestServer;
import io.holdfast.node.testing.TestServer.Answer;
import io.holdfast.protocol.Answers;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What begins can be asked about, whatever its gid looks like; and so can what began when the rule for ids was another one. */
class OddGidsTest {

    private static final String ONE = "/api/v1/transactions/";

    private final TestServer server = TestServer.ready();

    @AfterEach
    void stop() {
        server.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"a/./b", "a//b", "/a/", "a\\b", "50%", "a%2Fb", "%2e%2e", "a+b", "a b", "ä/\ud83d\ude80",
            "?a=b&c#d", "a&..&b", "-x", "~", ":x", "*", "...", "a..b", "it's \"$HOME\"", "{gid}", "a\u200db"})
    void whatBeginsCanBeAskedAbout(String gid) {
        server.coordinator.answers(changed(tcc(gid, State.TRYING)));
        assertThat(server.dtm("prepare", begin(gid)).status()).isEqualTo(200);
        assertThat(server.coordinator.only(Command.Begin.class).gid()).isEqualTo(gid);

        server.coordinator.knows(tcc(gid, State.TRYING));
        isFoundBy(gid, ONE + encoded(gid));
        isFoundByParameter(gid);
    }

    @ParameterizedTest
    @ValueSource(strings = {".", "..", "../a", "a/..", "a/../b", "C:\\in\\..\\a", " a", "a ", "a\ufffdb"})
    void whatCouldNotBeUsedEverywhereDoesNotBegin(String gid) {
        Answer saga = server.dtm("submit", Answers.object().put("gid", gid).put("trans_type", "saga").toString());

        assertThat(server.dtm("prepare", begin(gid)).status()).isEqualTo(400);
        assertThat(saga.status()).isEqualTo(400);
        assertThat(saga.message()).startsWith("field gid: \"").contains("; allowed: ");
        assertThat(server.coordinator.commands()).isEmpty();

        server.coordinator.knows(tcc(gid, State.TRYING));
        isFoundByParameter(gid);
        server.coordinator.answers(changed(tcc(gid, State.CONFIRMED)));
        assertThat(server.dtm("submit", begin(gid)).status()).isEqualTo(200);
        assertThat(server.post(ONE + "~/decision?gid=" + encoded(gid), "{\"decision\":\"confirm\"}")
                .status()).isEqualTo(200);
        assertThat(server.coordinator.commands()).hasSize(2)
                .allSatisfy(command -> assertThat(((Command.Decide) command).gid()).isEqualTo(gid));
    }

    @Test
    void theNativeInterfaceTakesNoWayUpwardsEither() {
        for (String gid : List.of(".", "..")) {
            assertThat(server.post("/api/v1/transactions", "{\"gid\":\"" + gid + "\"}").status()).isEqualTo(400);
        }
        assertThat(server.coordinator.commands()).isEmpty();
    }

    @Test
    void theParameterNamesTheGidOnlyWhereThePathLeavesItOpen() {
        server.coordinator.knows(tcc("a", State.TRYING));

        assertThat(server.get(ONE + "a?gid=a").message()).contains("unknown parameter \"gid\"");
        assertThat(server.get(ONE + "~?gid=a&gid=b").message()).contains("more than once");
        assertThat(server.get(ONE + "~").status()).isEqualTo(404);
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    private void isFoundByParameter(String gid) {
        isFoundBy(gid, ONE + "~?gid=" + encoded(gid));
        assertThat(server.get("/api/dtmsvr/query?gid=" + encoded(gid)).json().path("transaction")
                .path("gid").asText()).isEqualTo(gid);
    }

    private void isFoundBy(String gid, String path) {
        Answer got = server.get(path);

        assertThat(got.json().path("gid").asText()).as("%s: %s", path, got.text()).isEqualTo(gid);
    }

    private static String begin(String gid) {
        return Answers.object().put("gid", gid).put("trans_type", "tcc").toString();
    }
}
