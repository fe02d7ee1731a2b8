package io.holdfast.move;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class SwitchCommandTest {

    private final EngineMock dtm = new EngineMock();
    private final EngineMock holdfast = new EngineMock();

    SwitchCommandTest() throws IOException {
        holdfast.answers.put("/api/v1/migration/outcomes", Map.of("retention_millis", Long.MAX_VALUE));
    }

    @AfterEach
    void stop() {
        dtm.close();
        holdfast.close();
    }

    private void assertRequires(String option, String reason, String... others) {
        StringWriter output = new StringWriter();
        CommandLine command = new CommandLine(new SwitchCommand()).setOut(new PrintWriter(output))
                .setErr(new PrintWriter(output));

        List<String> arguments = new ArrayList<>(List.of("--from", dtm.url(), "--to", holdfast.url()));
        arguments.addAll(List.of(others));
        assertThat(command.execute(arguments.toArray(String[]::new))).isEqualTo(1);
        assertThat(output.toString()).contains(reason).doesNotContain("Stop dtm");
        arguments.add(option);
        assertThat(command.execute(arguments.toArray(String[]::new))).isZero();
    }

    private void finished(String type, String timeField, int secondsAgo) {
        dtm.answers.put("all?limit=1000&position=", Map.of("transactions", List.of(
                Map.of("gid", "g", "trans_type", type, "status", "succeed", timeField,
                        Instant.now().minusSeconds(secondsAgo).toString()))));
    }

    @Test
    void recentCallerBlocks() {
        finished("saga", "create_time", 20);
        assertRequires("--quiet=5s", "in the last 2m");
    }

    @Test
    void gidExpiryOfRedisIsCopied() {
        finished("saga", "create_time", 20);
        dtm.answers.put("all?limit=1",
                Map.of("transactions", List.of(Map.of("id", 0, "gid", "g")), "next_position", "12"));
        assertRequires("--quiet=5s", "in the last 2m");
        assertThat(holdfast.requests).anyMatch(request -> request.contains("migration/gid-expiry"));
    }

    @Test
    void conflictingGidBlocks() {
        finished("saga", "create_time", 600);
        holdfast.answers.put("/api/v1/migration/outcomes",
                Map.of("retention_millis", Long.MAX_VALUE, "conflicts", List.of("g")));
        assertRequires("--accept-conflicts", "(1): g");
    }

    @Test
    void topicThatDtmNoLongerHasBlocks() {
        holdfast.answers.put("scanKV?cat=topics&limit=1000&position=",
                Map.of("kv", List.of(Map.of("k", "paid", "v", "[{\"url\": \"http://shop/points\"}]"))));
        assertRequires("--accept-conflicts", "topic paid");
    }

    @Test
    void oldTransactionThatEndedRecentlyIsCopied() {
        holdfast.answers.put("/api/v1/migration/outcomes",
                Map.of("retention_millis", 3_600_000, "conflicts", List.of("g")));
        dtm.answers.put("all?limit=1000&position=", Map.of("transactions", List.of(
                Map.of("gid", "g", "status", "failed", "create_time", "2020-01-01T00:00:00Z", "update_time",
                        Instant.now().toString()))));
        dtm.answers.put("query?gid=G", Map.of("transaction", Map.of("gid", "g")));

        assertRequires("--accept-conflicts", "(1): g");
        assertThat(holdfast.requests).anyMatch(request -> request.contains("migration/gid-case"));
    }

    @Test
    void collationIsDetectedAmongNumericGids() {
        Object page = Map.of("transactions", List
                .of(Map.of("gid", "1", "status", "failed", "create_time", Instant.now().minusSeconds(20).toString())));
        dtm.answers.putAll(Map.of("all?limit=1000&position=", page, "all?limit=1&status=FAILED", page));

        assertRequires("--quiet=5s", "in the last 2m");
        assertThat(holdfast.requests).anyMatch(request -> request.contains("migration/gid-case"));
    }

    @Test
    void boltNeedsItsGidExpiry() {
        dtm.answers.put("all?limit=1",
                Map.of("transactions", List.of(Map.of("id", 0, "gid", "g")), "next_position", "g"));
        assertRequires("--gid-expiry=7d", "DataExpire");
    }

    private static Map<String, Object> onBolt(String gid, int secondsAgo) {
        String time = Instant.now().minusSeconds(secondsAgo).toString();
        return Map.of("id", 0, "gid", gid, "trans_type", "tcc", "status", "succeed", "create_time", time, "update_time",
                time);
    }

    @Test
    void outcomeThatBoltMayHaveDamagedBlocks() {
        dtm.answers.put("all?limit=1", Map.of("transactions", List.of(onBolt("a-1", 900)), "next_position", "a-1"));
        dtm.answers.put("all?limit=1000&position=", Map.of("transactions",
                List.of(onBolt("a-1", 900), onBolt("a-10", 800), onBolt("b-1", 800), onBolt("b-10", 900))));
        assertRequires("--accept-conflicts", "(1): b-1.", "--gid-expiry=7d");
    }
}
