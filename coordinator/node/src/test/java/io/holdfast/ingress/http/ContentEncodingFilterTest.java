package io.holdfast.ingress.http;

import static io.holdfast.testkit.server.Transactions.changed;
import static io.holdfast.testkit.server.Transactions.tcc;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.State;
import io.holdfast.node.testing.TestServer;
import io.holdfast.node.testing.TestServer.Answer;
import org.junit.jupiter.api.Test;

class ContentEncodingFilterTest {

    @Test
    void aCompressedBodyIsRefusedAsSuch() {
        try (TestServer server = TestServer.ready()) {
            for (String path : new String[]{"/api/v1/transactions", "/api/dtmsvr/prepare"}) {
                Answer refused = server.post(path, "not even gzip", "Content-Encoding", "gzip");
                assertThat(refused.status()).as(path).isEqualTo(415);
                assertThat(refused.message()).contains("compressed", "gzip");
                assertThat(refused.response().headers().firstValue("accept-encoding")).hasValue("identity");
            }
            server.coordinator.answers(changed(tcc("g1", State.TRYING)));
            assertThat(server.post("/api/v1/transactions", "{}", "Content-Encoding", "identity").status())
                    .isEqualTo(201);
        }
    }
}
