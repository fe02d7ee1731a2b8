package io.holdfast.move.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.migration.settings.MoveFile;
import io.holdfast.migration.settings.Settings;
import io.holdfast.move.EngineMock;
import io.holdfast.move.dtm.Flows;
import io.holdfast.router.engine.EngineException;
import io.holdfast.router.internal.dtm.DtmClient;
import io.holdfast.router.internal.dtm.DtmDetails;
import io.holdfast.router.internal.dtm.Http;
import io.holdfast.router.internal.journal.JournalId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OriginsTest {

    private static final Settings SETTINGS = MoveFile.parse("test", """
            {service: order-service, journal: "jdbc:x", old: {engine: "http://a"}, new: {engine: "http://b"}}""");

    private EngineMock engine;
    private final List<String> bypassing = new ArrayList<>();
    private Origins origins;

    @BeforeEach
    void open() throws Exception {
        engine = new EngineMock();
        DtmClient transactions = new DtmClient(new Http(engine.url(), ""));
        origins = new Origins(transactions, SETTINGS, "dtm", List.of("/sell"),
                (flow, agoMillis) -> bypassing.add(flow));
    }

    @AfterEach
    void close() {
        engine.close();
    }

    private static String gid(String service) {
        return "acme:dtm-my-order-7-" + JournalId.hash(service + "\n\nmy-order-7");
    }

    private void transaction(String gid, String path, int hoursAgo) {
        engine.answers.put("query?gid=" + Http.encoded(gid), Map.of("transaction", Map.of("gid", gid, "create_time",
                Instant.now().minus(Duration.ofHours(hoursAgo)).toString(), "steps",
                List.of(Map.of("action", "http://shop" + path, "compensate", "")))));
    }

    @Test
    void aTransactionOfAnotherServiceNeedsNoRow() throws Exception {
        transaction(gid("order-service"), "/other", 1);
        transaction(gid("pay-service"), "/other", 1);
        transaction("bypasses", "/sell", 1);
        assertThat(origins.ageMillis(gid("order-service"))).isPresent();
        assertThat(origins.ageMillis(gid("pay-service"))).isEmpty();
        assertThat(origins.ageMillis("bypasses")).isPresent();
        assertThat(bypassing).as("flows that came without the library").containsExactly("/other", "/sell");
    }

    /** Engines list what ended long ago, when few requests come. */
    @Test
    void aDeletedRowIsNotMadeAgain() throws Exception {
        transaction(gid("order-service"), "/sell", 49);
        assertThat(origins.ageMillis(gid("order-service"))).isEmpty();
    }

    @Test
    void anErrorIsNoAnswer() {
        engine.status = 500;
        assertThatThrownBy(() -> origins.ageMillis("any")).isInstanceOf(EngineException.class);
    }

    @ParameterizedTest
    @CsvSource({"action, http://shop/sell?id=1, /sell", "confirm, 10.0.0.1:80/shop.Shop/Sell, /shop.Shop/Sell",
            "commit, grpc://shop:80/shop.Shop/Sell, /shop.Shop/Sell",
            "action, 'etcd://a:1,b:1/shop.rpc/shop.Shop/Sell', /shop.Shop/Sell",
            "action, discovery:///shop/v1.Shop/Sell, /v1.Shop/Sell",
            "action, discovery://shop/api/v1/sell, /api/v1/sell",
            "action, http://shop/rpc?method=sell, /rpc?method=sell"})
    void flowIsTheFirstForwardBranch(String op, String url, String flow) throws Exception {
        engine.answers.put("query?gid=g", Map.of("transaction", Map.of("gid", "g"), "branches",
                List.of(Map.of("op", "compensate", "url", url + "Back"), Map.of("op", op, "url", url))));
        DtmDetails found = new DtmClient(new Http(engine.url(), "")).query("g");

        assertThat(Flows.of(found)).isEqualTo(flow);
        assertThat(List.of(flow, url, flow.substring(1))).allMatch(entry -> Flows.match(found, List.of(entry)));
        assertThat(Flows.match(found, List.of("/other"))).isFalse();
    }

    @Test
    void tccWithoutBranchesIsJudgedAgain() throws Exception {
        engine.answers.put("query?gid=g", Map.of("transaction", Map.of("gid", "g", "status", "prepared")));

        assertThat(origins.ageMillis("g")).isEmpty();
        assertThat(origins.takeDeferred()).containsExactly("g");
    }
}
