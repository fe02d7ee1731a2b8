package io.holdfast.move.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.migration.dtm.DtmSnapshot;
import io.holdfast.migration.json.JsonCodec;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UnfinishedTest {

    /** The transaction began at the epoch. Each row is {@code ID OPERATION STATUS}. */
    private static Unfinished read(long seconds, String type, String status, Map<String, ?> fields, String... rows)
            throws IOException {
        return new Unfinished(snapshot(seconds, type, status, fields, rows), null);
    }

    private static DtmSnapshot snapshot(long seconds, String type, String status, Map<String, ?> fields, String... rows)
            throws IOException {
        Map<String, Object> transaction = new HashMap<>(fields);
        transaction.putAll(
                Map.of("gid", "g", "trans_type", type, "status", status, "create_time", "1970-01-01T00:00:00Z"));
        List<Map<String, String>> branches = Stream.of(rows).map(row -> row.split(" ", -1))
                .map(row -> Map.of("branch_id", row[0], "op", row[1], "status", row[2], "url", "/" + row[0],
                        "create_time", "1970-01-01T00:02:00Z"))
                .toList();
        return new DtmSnapshot(
                JsonCodec.read(JsonCodec.write(Map.of("transaction", transaction, "branches", branches)),
                        DtmSnapshot.Json.class),
                seconds * 1_000);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"{} | compensate at /02",
            "{\"concurrent\":true} | compensate at /01, compensate at /02, compensate at /03",
            "{\"concurrent\":true,\"orders\":{\"2\":[0]}} | compensate at /02, compensate at /03",
            "{\"concurrent\":true,\"orders\":{\"2\":[1]}} | compensate at /01, compensate at /02"})
    void rollbackNamesTheCompensationsThatRunNext(String customData, String calls) throws IOException {
        Unfinished saga = read(200, "saga", "aborting", Map.of("custom_data", customData), "01 compensate prepared",
                "01 action succeed",
                "02 compensate prepared", "02 action prepared", "03 compensate prepared", "03 action prepared");

        assertThat(saga.trouble()).isEqualTo(calls + ", retry interval 0 s");
    }

    @Test
    void tccRunsBackwardsAndXaForwards() throws IOException {
        assertThat(read(200, "tcc", "aborting", Map.of(), "b cancel prepared", "a cancel prepared").trouble())
                .startsWith("cancel at /a,");
        assertThat(read(200, "xa", "submitted", Map.of(), "b commit prepared", "a commit prepared").trouble())
                .startsWith("commit at /b,");
    }

    @Test
    void decisionBetweenTheNoteAndTheStopIsRecovered() throws IOException {
        Unfinished saga = read(200, "saga", "failed", Map.of("rollback_reason", "timeout"), "01 compensate prepared",
                "01 action prepared");
        Unfinished message = read(200, "msg", "failed", Map.of(), "01 action succeed", "02 action prepared");

        assertThat(saga.isFinished("submitted")).isFalse();
        assertThat(saga.toImport("submitted").details().transaction().status()).isEqualTo("aborting");
        assertThat(message.toImport("prepared").details().transaction().status()).isEqualTo("submitted");
        assertThat(read(200, "workflow", "failed", Map.of("rollback_reason", "FAILURE")).isFinished("prepared"))
                .isTrue();
        assertThat(read(200, "workflow", "failed", Map.of()).isFinished("prepared")).isFalse();
    }

    @Test
    void stopReasonOfAHoldfastSourceIsNoRollback() throws IOException {
        Unfinished saga = read(200, "saga", "failed", Map.of("rollback_reason", "forceStop on the dtm wire"),
                "01 compensate prepared", "01 action prepared");

        assertThat(saga.toImport("submitted").details().transaction().status()).isEqualTo("submitted");
    }

    @ParameterizedTest
    @CsvSource({"200, tcc, prepared, undecided", "200, xa, prepared, undecided", "100, saga, submitted, started less",
            "200, msg, prepared, timeout_to_fail", "200, workflow, prepared, recorded a step"})
    void transactionWhoseCallerMayBeActiveStays(long seconds, String type, String status, String reason)
            throws IOException {
        Map<String, String> fields = Map.of("query_prepared", "/callback", "options", "{\"timeout_to_fail\":300}");

        assertThat(read(seconds, type, status, fields, "01 action succeed").obstacle().orElseThrow()).contains(reason);
    }

    @ParameterizedTest
    @CsvSource({"61, 3, false", "80, 3, true", "99, 3, false", "80, 30, false"})
    void transactionIsIdleOnlyBetweenTwoRetries(long seconds, long requestTimeout, boolean isResting)
            throws IOException {
        DtmSnapshot saga = snapshot(seconds, "saga", "submitted", Map.of("next_cron_interval", 40, "update_time",
                "1970-01-01T08:01:00+08:00", "next_cron_time", "1970-01-01T00:01:40Z"));

        assertThat(new Unfinished(saga, Duration.ofSeconds(requestTimeout)).isResting()).isEqualTo(isResting);
    }

    @Test
    void onlySqlStoresAreAskedToRetry() throws IOException {
        assertThat(read(200, "tcc", "submitted", Map.of("id", 7)).mayBeWoken()).isTrue();
        assertThat(read(200, "tcc", "submitted", Map.of("id", 0)).mayBeWoken()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"01:00:00, 10, 3600", "00:03:25, 10, 205", "00:05:10, 160, 0"})
    void delayThatDtmKeepsOnlyAsItsNextPassIsPreserved(String nextPass, int interval, int delay) throws IOException {
        Map<String, ?> fields = Map.of("id", 1, "query_prepared", "/callback", "next_cron_interval", interval,
                "next_cron_time", "1970-01-01T" + nextPass + "Z");

        assertThat(read(200, "msg", "submitted", fields, "01 action prepared").mayBeWoken()).isEqualTo(delay == 0);
        assertThat(read(200, "msg", "failed", fields, "01 action prepared").toImport("submitted").details()
                .transaction().customData())
                .isEqualTo(delay == 0 ? "" : "{\"delay\":" + delay + "}");
    }
}
