package io.holdfast.move.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.move.dtm.DtmDetails;
import io.holdfast.move.json.JsonCodec;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UnfinishedTest {

    private static final List<Map<String, String>> SAGA = List.of(branch("01", "action", "succeed"),
            branch("01", "compensate", "prepared"), branch("02", "action", "prepared"),
            branch("02", "compensate", "prepared"), branch("03", "action", "prepared"),
            branch("03", "compensate", "prepared"));

    /** The payload is {@code 1.10}. */
    private static Map<String, String> branch(String id, String op, String status) {
        return Map.of("branch_id", id, "op", op, "status", status, "url", "/" + op + id, "bin_data", "MS4xMA==");
    }

    private static Unfinished read(Map<String, ?> transaction, List<Map<String, String>> branches) throws IOException {
        String response = JsonCodec.write(Map.of("transaction", transaction, "branches", branches));
        return new Unfinished(JsonCodec.read(response, DtmDetails.class));
    }

    private static List<String> requests(Unfinished transaction, String decision) {
        return transaction.requests(decision, "http://new").stream()
                .map(request -> request.endpoint() + " " + JsonCodec.write(request).replace('"', '\'')).toList();
    }

    @ParameterizedTest
    @CsvSource({"submitted, submit", "aborting, abort"})
    void tccKeepsItsDecisionOptionsAndPayload(String decision, String endpoint) throws IOException {
        String options = "'request_timeout':9007199254740993,'retry_interval':7,'branch_headers':{'X-Shop':'a'}";
        Unfinished tcc = read(
                Map.of("gid", "g", "trans_type", "tcc", "options", "{" + options.replace('\'', '"') + "}"),
                List.of(branch("01", "confirm", "prepared"), branch("01", "cancel", "prepared")));

        String header = " {'gid':'g','trans_type':'tcc'," + options;
        assertThat(requests(tcc, decision)).containsExactly("prepare" + header + ",'timeout_to_fail':3600}",
                "registerBranch" + header
                        + ",'branch_id':'01','data':'1.10','confirm':'/confirm01','cancel':'/cancel01'}",
                endpoint + header + "}");
    }

    @Test
    void sagaSkipsCompletedActionsAndKeepsUnknownCustomData() throws IOException {
        Unfinished saga = read(Map.of("gid", "g", "custom_data", "{\"concurrent\":true,\"own\":0.10}"),
                SAGA.subList(0, 4));

        assertThat(requests(saga, "submitted")).containsExactly("""
                submit {'gid':'g','trans_type':'saga','custom_data':'{\\'concurrent\\':true,\\'own\\':0.10}',\
                'concurrent':true,'steps':[{'action':'','compensate':'/compensate01'},\
                {'action':'/action02','compensate':'/compensate02'}],'payloads':['1.10','1.10']}""");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"any text | false", "{\"concurrent\":true} | true",
            "{\"concurrent\":true,\"orders\":{\"2\":[0]}} | true",
            "{\"concurrent\":true,\"orders\":{\"2\":[1]}} | false"})
    void rollbackCompensatesEveryStepThatMayHaveRun(String customData, boolean includesThird) throws IOException {
        Unfinished saga = read(Map.of("gid", "g", "rollback_reason", "timeout", "custom_data", customData), SAGA);

        String request = requests(saga, "aborting").getFirst();
        assertThat(request).contains("/compensate01", "/compensate02", "'timeout_to_fail':1").doesNotContain("/action");
        assertThat(request.contains("/compensate03")).isEqualTo(includesThird);
    }

    @Test
    void transactionIsIdleOnlyBetweenTwoRetries() throws IOException {
        Unfinished saga = read(Map.of("gid", "g", "next_cron_interval", 40, "update_time", "1970-01-01T08:01:00+08:00",
                "next_cron_time", "1970-01-01T00:01:40Z"), SAGA);

        assertThat(List.of(61_000L, 80_000L, 99_000L)).map(saga::isResting).containsExactly(false, true, false);
    }
}
