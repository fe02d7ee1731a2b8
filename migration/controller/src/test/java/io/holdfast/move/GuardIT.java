package io.holdfast.move;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.migration.settings.Step;
import io.holdfast.migration.web.ListenOptions;
import io.holdfast.move.TestJournal.Kind;
import io.holdfast.router.internal.journal.Change;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import picocli.CommandLine;

class GuardIT {

    private static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private static String answer(HttpRequest.Builder request) throws Exception {
        var answer = HTTP.send(request.build(), BodyHandlers.ofString());
        return answer.statusCode() + " " + answer.body();
    }

    /** The share of all is 0 %, and yet the new side has requests. */
    @ParameterizedTest
    @EnumSource(Kind.class)
    @Tag("extended")
    void aMerchantOfYourOwnIsSentBackToo(Kind kind) throws Exception {
        try (TestJournal journal = new TestJournal(kind, "own<b>", "gates: {least: 20}\n");
                Guard guard = new Guard(journal.context);
                GuardPage page = new GuardPage(guard, journal.context, new ListenOptions(), 0)) {
            URI address = URI.create(page.url());
            assertThat(answer(HttpRequest.newBuilder(address))).startsWith("503 no recent gate evaluation");

            journal.context.records().update("insert into holdfast_rules (service, revision, document) values"
                    + " ('own<b>', 1, '{\"rules\": [{\"merchant_id\": \"m\", \"upstream\": \"holdfast\","
                    + " \"weight\": 100}, {\"upstream\": \"holdfast\", \"weight\": 0}]}')");
            journal.requests("holdfast", 30, "unknown", 10, 0);
            // The rules have no time yet, so that these requests may be older: the guard notes one.
            guard.start();
            long end = System.nanoTime() + LIMIT_NANOS;
            while (journal.context.rules().latest().revision() == 1) {
                assertThat(System.nanoTime()).as("the way back").isLessThan(end);
                journal.requests("holdfast", 1, "unknown", 10, 0);
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
            }

            assertThat(journal.context.evidence().guard().isAlive()).isTrue();
            assertThat(guard.problem()).isEmpty();
            assertThat(journal.context.rules().latest().document()).isEqualTo("{}");
            assertThat(journal.context.rules().latest().reason()).contains("failed on the new engine");
            assertThat(answer(HttpRequest.newBuilder(address))).startsWith("200 ").contains("own&lt;b&gt;")
                    .doesNotContain("own<b>");
            assertThat(answer(HttpRequest.newBuilder(address).HEAD())).isEqualTo("200 ");
            assertThat(answer(HttpRequest.newBuilder(address.resolve("/other")))).startsWith("404 allowed: /");
            assertThat(answer(HttpRequest.newBuilder(address).POST(BodyPublishers.noBody()))).startsWith("405 ");
        }
    }

    @ParameterizedTest
    @CsvSource({"45, 2d, 2", "100, 2d, 3", "1, 7d, 1"})
    void journalRemembersARequestAsLongAsHoldfast(int retentionDays, String keep, int remaining) {
        String service = "retention" + retentionDays + "-";
        try (TestJournal journal = new TestJournal(Kind.POSTGRESQL, service, "keep: " + keep)) {
            TestJournal.ENGINE.answers.put("/api/v1/migration/outcomes",
                    Map.of("retention_millis", TimeUnit.DAYS.toMillis(retentionDays)));
            List.of(3, 44, 46).forEach(days -> journal.messages("dtm", 1, TimeUnit.DAYS.toMillis(days)));
            JournalRetention retention = new JournalRetention(journal.context);
            String entries = "select gid from holdfast_journal where service = ?";

            TestJournal.ENGINE.status = 503;
            retention.expire();
            assertThat(journal.context.evidence().sql().rows(entries, row -> row.getString(1), service)).hasSize(3);

            TestJournal.ENGINE.status = 200;
            retention.expire();
            assertThat(journal.context.evidence().sql().rows(entries, row -> row.getString(1), service))
                    .hasSize(remaining);
        }
    }

    @Test
    void rollbackWaitsUntilTheOldEngineIsAvailable() {
        try (TestJournal journal = new TestJournal(Kind.POSTGRESQL, "withheld", "");
                Guard guard = new Guard(journal.context)) {
            journal.go("100%");
            journal.requests("holdfast", 30, "unknown", 10, 0);
            TestJournal.ENGINE.status = 500;
            guard.judge();
            assertThat(guard.problem()).contains("rollback withheld");
            assertThat(journal.context.rules().latest().revision()).isEqualTo(1);

            TestJournal.ENGINE.status = 200;
            guard.judge();
            assertThat(guard.problem()).isEmpty();
            assertThat(journal.context.rules().latest().document()).isEqualTo("{}");
        }
    }

    @Test
    void noControllerAdvancesAfterARollback() {
        try (TestJournal journal = new TestJournal(Kind.POSTGRESQL, "sticky",
                "forward: auto\nhold: {0%: 0s}\ngates: {least: 0}");
                Guard first = new Guard(journal.context);
                Guard second = new Guard(journal.context)) {
            journal.go("5%");
            first.judge();
            assertThat(journal.context.history().read().step()).hasToString("20%");

            Changes.go(journal.context, 2, journal.context.settings(), Step.parse("1%"), false, "test", "rollback");
            List.of(first, second).forEach(Guard::judge);
            assertThat(Changes.back(journal.context, "test", "rollback")).isEqualTo(4);
            List.of(first, second).forEach(Guard::judge);
            assertThat(journal.context.rules().latest().revision()).isEqualTo(4);
        }
    }

    @Test
    void failingAdditionalUpstreamIsRolledBackOnce() {
        try (TestJournal journal = new TestJournal(Kind.POSTGRESQL, "third",
                "upstreams: [{name: third, kind: holdfast, engine: '" + TestJournal.ENGINE.url() + "'}]");
                Guard guard = new Guard(journal.context)) {
            Changes.enter(journal.context, 0, Change.override("""
                    {"rules": [{"merchant_id": "m", "upstream": "third", "weight": 100}]}""", "test", "test"));
            journal.requests("third", 30, "unknown", 10, 0);

            guard.judge();
            guard.judge();

            assertThat(journal.context.rules().latest().revision()).isEqualTo(2);
            assertThat(journal.context.rules().latest().reason()).contains("failed on third");
        }
    }

    @Test
    @Tag("extended")
    void consoleFilesArePublicButTheStatusRequiresTheToken(@TempDir Path directory) throws Exception {
        String token = "correct-horse-battery";
        ListenOptions listen = CommandLine.populateCommand(new ListenOptions(), "--token-file",
                Files.writeString(directory.resolve("token"), token).toString());
        try (TestJournal journal = new TestJournal(Kind.POSTGRESQL, "console", "");
                Guard guard = new Guard(journal.context);
                GuardPage page = new GuardPage(guard, journal.context, listen, 0)) {
            journal.requests("holdfast", 30, "unknown", 10, 0);
            guard.judge();
            URI console = URI.create(page.consoleUrl());

            assertThat(HTTP.send(HttpRequest.newBuilder(console.resolve(".")).build(), BodyHandlers.discarding())
                    .headers().firstValue("location").map(console::resolve)).contains(console);
            assertThat(answer(HttpRequest.newBuilder(console.resolve("lib/lit-html/lit-html.js")))).startsWith("200 ");
            HttpRequest.Builder status = HttpRequest.newBuilder(console.resolve("../status.json"));
            assertThat(answer(status)).startsWith("401 ");
            assertThat(answer(status.header("authorization", "Bearer " + token))).startsWith("200 ")
                    .contains("\"requests\":30", "\"nextStep\"");
        }
    }

    @Test
    void pageShowsTheStateOfEtcd() throws Exception {
        try (Socket notListening = new Socket()) {
            notListening.bind(new InetSocketAddress("127.0.0.1", 0));
            try (TestJournal journal = new TestJournal(Kind.POSTGRESQL, "page",
                    "rules: etcd://root:s3cret@127.0.0.1:" + notListening.getLocalPort());
                    Guard guard = new Guard(journal.context);
                    GuardPage page = new GuardPage(guard, journal.context, new ListenOptions(), 0)) {
                guard.checkEtcd();
                guard.judge();

                for (String path : List.of("", "status.json")) {
                    assertThat(answer(HttpRequest.newBuilder(URI.create(page.url() + path))))
                            .contains("etcd is unreachable").doesNotContain("s3cret");
                }
            }
        }
    }
}
