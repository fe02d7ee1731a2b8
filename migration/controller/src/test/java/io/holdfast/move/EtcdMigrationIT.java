package io.holdfast.move;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import com.linecorp.armeria.client.WebClient;
import com.linecorp.armeria.common.HttpData;
import io.holdfast.components.EtcdServer;
import io.holdfast.discovery.NameUse;
import io.holdfast.migration.Tables;
import io.holdfast.migration.settings.MoveFile;
import io.holdfast.migration.web.ListenOptions;
import io.holdfast.move.TestJournal.Kind;
import io.holdfast.proxy.RouteServer;
import io.holdfast.router.internal.etcd.RulesKey;
import io.holdfast.router.internal.journal.Origin;
import io.holdfast.router.internal.journal.Revision;
import io.holdfast.testkit.component.Components;
import io.holdfast.testkit.component.OwnSite;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.util.Base64;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The commands and the proxy with rules in a real etcd. */
@SuppressWarnings("NullAway.Init") // set before the tests
class EtcdMigrationIT {

    private static final String UNTYPED_TABLE = """
            create table holdfast_rules (
              service varchar(64) not null, revision bigint not null, document text not null,
              settings text, etcd varchar(64), changed_by varchar(64), reason varchar(256), changed_at_millis bigint,
              primary key (service, revision))""";

    private static OwnSite site;
    private static EtcdServer etcd;

    @TempDir
    private Path directory;

    @BeforeAll
    static void startEtcd() throws Exception {
        Components.require(EtcdServer.programs());
        site = OwnSite.create("etcd");
        etcd = EtcdServer.start(site);
    }

    @AfterAll
    static void stopEtcd() {
        if (site != null) {
            site.close();
        }
    }

    @Test
    void keyAndProxyFollowTheMigrationThroughFinish() throws Exception {
        migrateThroughFinish(true);
    }

    @Test
    @Tag("extended")
    void tableOfAnEarlierReleaseWorksThroughFinish() throws Exception {
        migrateThroughFinish(false);
    }

    private void migrateThroughFinish(boolean isTyped) throws Exception {
        try (Context context = journal(isTyped ? "typed" : "untyped", isTyped);
                RouteServer proxy = proxy(context);
                Guard guard = new Guard(context);
                RulesKey key = new RulesKey(etcd.address(), context.settings().service())) {
            write(context, 5);
            guard.judge();
            write(context, 50);
            guard.judge();
            assertThat(migrate("status")).contains("advanced to 50% past a closed gate", "0 of 200 required requests");

            // A request under later rules ends the wait of advance.
            context.records().update("insert into holdfast_journal (id, service, gid, upstream, rules, instance, state,"
                    + " began_at_millis) values ('later', ?, 'g', 'holdfast', 1000, 'b', 'COMMITTED', ?)",
                    context.settings().service(), context.evidence().now() + 600_000);
            assertThat(migrate("advance", "drain", "--reason", "test")).doesNotContain("warning");
            assertThat(key.read().value()).contains("\"default\":\"holdfast\"")
                    .isEqualTo(context.rules().latest().document());
            assertThat(context.rules().revisions().getFirst().origin()).isEqualTo(Origin.ADVANCE);

            guard.judge();
            assertThat(migrate("finish", "--key", signingKey(), "--quiet", "1ms", "--out",
                    directory.resolve("report.json").toString())).contains("is complete");
            await(() -> context.rules().revisions().getFirst().etcd() != null);
            assertThat(submit(proxy)).contains("SUCCESS");
            assertThat(migrate("status")).contains("is finished", "the rules in etcd are active")
                    .doesNotContain("closed gate");
            assertThat(context.evidence().sql().rows(
                    "select reason from holdfast_rules where changed_by = 'migrate finish'",
                    row -> row.getString(1))).as("as earlier proxies parse it").singleElement().asString()
                    .endsWith("Z");

            write(context, """
                    {"rules": [{"merchant_id": "m", "upstream": "holdfast", "weight": 100}], "default": "holdfast"}""");
            assertThat(context.isFinished()).as("after an edit that sends nothing to dtm").isTrue();

            migrate("rollback");
            assertThat(key.read().value()).isEqualTo("{}");
            assertThat(context.isFinished()).isFalse();
        }
    }

    @Test
    @Tag("extended")
    void finishThatAnEarlierReleaseMarkedStillCounts() throws Exception {
        try (Context context = journal("marked", false)) {
            context.records().update("""
                    insert into holdfast_rules values
                    ('marked', 1, '{"default":"holdfast"}', null, '7:2', 'etcd', 'the first rules', 1799460000000),
                    ('marked', 2, '{"default":"holdfast"}', null, '7:2', 'migrate finish',
                      'sources idle since 2027-01-09T02:00:01.250Z [etcd 3f9d0c1be2a47685]', 1799460002250)""");
            try (RouteServer proxy = proxy(context)) {
                assertThat(submit(proxy)).contains("SUCCESS");
            }
            assertThat(migrate("status")).contains("is finished");
            assertThat(context.rules().revisions()).contains(new Revision(2, Origin.FINISH,
                    "sources idle since 2027-01-09T02:00:01.250Z", 1799460002250L, "7:2", "3f9d0c1be2a47685",
                    1799460001250L));
        }
    }

    /** Creates the tables in a schema of their own. */
    private Context journal(String service, boolean isTyped) throws Exception {
        Path file = Files.writeString(directory.resolve("move.yaml"),
                TestJournal.settings(service, Kind.POSTGRESQL.url() + "&currentSchema=" + service,
                        "hold: {0%: 0s}\nrules: " + etcd.address()));
        Context context = new Context(MoveFile.read(file), name -> null);
        context.records().update("create schema " + service);
        if (!isTyped) {
            context.records().update(UNTYPED_TABLE);
        }
        new Tables(context.database()).missing().forEach(sql -> context.records().update(sql.replace(";", "")));
        return context;
    }

    private static RouteServer proxy(Context context) throws Exception {
        return new RouteServer(context.settings(), context.engines(), Set.of(), () -> NameUse.EXCLUSIVE, context.pool(),
                new ListenOptions(), 0);
    }

    private static String submit(RouteServer proxy) {
        return WebClient.of(proxy.url()).blocking().post("/api/dtmsvr/submit", HttpData
                .ofUtf8("""
                        {"gid": "order", "trans_type": "saga", "steps": [{"action": "http://shop/sell"}], "payloads": ["{}"]}"""))
                .contentUtf8();
    }

    private static void write(Context context, int weight) throws Exception {
        write(context, "{\"rules\": [{\"upstream\": \"holdfast\", \"weight\": " + weight + "}]}");
    }

    private static void write(Context context, String document) throws Exception {
        etcd.put(RulesKey.nameOf(context.settings().service()), document);
        await(() -> context.rules().latest().document().equals(document));
    }

    private static void await(Callable<Boolean> condition) {
        assertTimeoutPreemptively(Duration.ofSeconds(60), () -> {
            while (!condition.call()) {
                LockSupport.parkNanos(10_000_000);
            }
        });
    }

    private String migrate(String... arguments) {
        StringWriter out = new StringWriter();
        PrintWriter to = new PrintWriter(out, true);
        int code = new CommandLine(new MoveCommand()).setOut(to).setErr(to).execute(Stream
                .concat(Stream.of(arguments), Stream.of("-f", directory.resolve("move.yaml").toString()))
                .toArray(String[]::new));
        assertThat(code).as("%s", out).isZero();
        return out.toString();
    }

    private String signingKey() throws Exception {
        byte[] key = KeyPairGenerator.getInstance("Ed25519").generateKeyPair().getPrivate().getEncoded();
        return Files.writeString(directory.resolve("key.pem"), "-----BEGIN PRIVATE KEY-----\n"
                + Base64.getEncoder().encodeToString(key) + "\n-----END PRIVATE KEY-----\n").toString();
    }
}
