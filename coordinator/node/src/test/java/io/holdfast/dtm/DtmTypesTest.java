package io.holdfast.dtm;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Mode;
import io.holdfast.api.State;
import io.holdfast.core.Attributes;
import io.holdfast.core.CallPolicy;
import io.holdfast.core.Command;
import io.holdfast.core.Core;
import io.holdfast.core.SagaOrder;
import io.holdfast.core.Transaction;
import io.holdfast.node.testing.TestServer;
import io.holdfast.node.testing.TestServer.Answer;
import io.holdfast.testkit.server.Transactions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A request for a transaction of another type changes nothing.  */
class DtmTypesTest {

    private static final Map<String, String> WIRES = Map.of("tcc", "", "xa", Attributes.XA, "msg", Attributes.MESSAGE,
            "workflow", Attributes.WORKFLOW);

    static Transaction stored(String gid, String wire) {
        return Transactions.with(
                Transactions.terms(gid, Mode.TCC, new Attributes(wire, "", "", "", List.of(), false)), State.TRYING,
                "");
    }

    @Test
    void everyRequestOfAnotherTypeIsRefused() {
        try (TestServer server = TestServer.ready()) {
            WIRES.forEach((type, wire) -> {
                Transaction transaction = stored("g1", wire);
                Core core = server.coordinator.runsCore();
                server.coordinator
                        .submit(new Command.Begin("g1", Mode.TCC, 0, CallPolicy.NATIVE, SagaOrder.SEQUENTIAL,
                                transaction.terms().attributes(), List.of()).as(transaction.terms().kindTerms()))
                        .join();
                Transaction before = core.find("g1");
                for (String other : WIRES.keySet()) {
                    if (!other.equals(type)) {
                        for (String endpoint : List.of("prepare", "registerBranch", "submit", "abort")) {
                            isRefused(server, type, endpoint, other);
                        }
                    }
                }
                if (transaction.isPrepared()) {
                    for (String decision : List.of("confirm", "cancel")) {
                        assertThat(
                                server.post("/api/v1/transactions/g1/decision", "{\"decision\":\"" + decision + "\"}",
                                        "content-type", "application/json").json().path("code").asText())
                                .isEqualTo("mode_conflict");
                    }
                }
                assertThat(core.find("g1")).isEqualTo(before);
            });
        }
    }

    private static void isRefused(TestServer server, String stored, String endpoint, String asked) {
        if (endpoint.equals("prepare") && asked.equals("workflow")
                || endpoint.equals("registerBranch") && asked.equals("msg")) {
            // There is no such request.
            return;
        }
        Answer got = server.dtm(endpoint, """
                {"gid":"g1","trans_type":"%s","branch_id":"01","op":"action","status":"succeed"%s}""".formatted(asked,
                endpoint.equals("submit") ? ",\"req_extra\":{\"status\":\"succeed\"}" : ""));

        assertThat(got.status()).as("%s of %s for %s: %s", endpoint, asked, stored, got.text()).isEqualTo(409);
        assertThat(got.message()).contains("'" + stored + "'").endsWith("FAILURE");
    }
}
