package io.holdfast.tests.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.admin.health.CheckResult;
import io.holdfast.admin.health.Finding;
import io.holdfast.admin.health.Risk;
import io.holdfast.admission.identity.SettingsCredentials;
import io.holdfast.router.internal.journal.Database;
import io.holdfast.router.internal.journal.JournalId;
import io.holdfast.testkit.OtlpReceiver;
import io.holdfast.tests.process.Cli;
import io.holdfast.tests.process.Eventually;
import io.holdfast.tests.process.Place;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.JdbcTemplate;

@Tag("nightly")
class TrafficRisksIT {

    @TempDir
    Path directory;

    @Test
    void stuckTransactionsFinishAfterThePrintedCommands() throws Exception {
        try (Warehouse warehouse = new Warehouse(); Doctor doctor = Doctor.start(directory, Place.HERE, "")) {
            warehouse.status = 500;
            assertThat(doctor.post("shop", "sagas", warehouse.saga("order"))).isLessThan(300);
            assertThat(doctor.post("shop", "transactions",
                    "{\"mode\":\"tcc\",\"gid\":\"-cart\",\"deadlineMillis\":3600000}")).isEqualTo(201);
            assertThat(doctor.post("operator", "transactions/order/operator/pause", "{\"reason\":\"test\"}"))
                    .isLessThan(300);
            doctor.fix(Risk.STUCK_TRANSACTIONS, "paused");
            assertThat(doctor.attempt(doctor.awaitPrinted(Risk.STUCK_TRANSACTIONS, "callers"), Map.of(), "no").out())
                    .contains("-cart", "not confirmed");
            doctor.fix(Risk.STUCK_TRANSACTIONS, "callers");

            Finding stuck = doctor.awaitPrinted(Risk.STUCK_TRANSACTIONS, warehouse.target());
            // A retry would force the commit check of healthy messages for the same participant.
            assertThat(stuck.toString()).contains("--needs-attention");
            warehouse.status = 200;
            doctor.paste(stuck, Map.of());
            doctor.awaitClean(Risk.STUCK_TRANSACTIONS);
        }
    }

    @Test
    void slowParticipantIsNamedUntilItRecovers() throws Exception {
        try (Warehouse warehouse = new Warehouse();
                Doctor doctor = Doctor.start(directory, Place.HERE, "");
                var _ = new Load(200, () -> doctor.post("shop", "sagas", warehouse.saga()))) {
            Eventually.holds("a baseline exists", Duration.ofMinutes(2),
                    () -> doctor.get("viewer", "participants").toString().contains("normal"));
            warehouse.delayMillis = 800;
            long start = System.nanoTime();
            doctor.awaitFound(Risk.DEGRADATION, warehouse.target());
            System.out.println(
                    "doctor: slowdown named after " + Duration.ofNanos(System.nanoTime() - start).toSeconds() + " s");
            doctor.paste(doctor.awaitPrinted(Risk.DEGRADATION, warehouse.target()), Map.of());
            warehouse.delayMillis = 0;
            doctor.awaitClean(Risk.DEGRADATION);
        }
    }

    @Test
    void correctedCallerClearsMissingTracesAndCompensations() throws Exception {
        try (OtlpReceiver collector = new OtlpReceiver();
                Warehouse warehouse = new Warehouse();
                Doctor doctor = Doctor.start(directory, new Place("127.0.0.1", List.of(), collector.environment()),
                        "")) {
            for (int i = 0; i < 10; i++) {
                doctor.post("shop", "sagas", warehouse.saga().replaceFirst("(\"b\".*)\"compensate\":[^,]*,", "$1"));
            }
            doctor.awaitFound(Risk.UNTRACED_TRANSACTIONS, "shop: 10 of");
            assertThat(doctor.check(Risk.UNPROTECTED_BRANCH).status()).as("a last step needs no compensation")
                    .isEqualTo(CheckResult.Status.CLEAN);
            doctor.post("shop", "sagas", warehouse.saga("bad").replaceFirst("\"compensate\":[^,]*,", ""));
            doctor.awaitFound(Risk.UNPROTECTED_BRANCH, "Branch a of bad");

            for (int i = 0; i < 1_000; i++) {
                doctor.post("shop", "sagas", warehouse.saga(), "traceparent",
                        "00-" + "1".repeat(32) + "-" + "2".repeat(16) + "-00");
            }
            doctor.awaitClean(Risk.UNTRACED_TRANSACTIONS);
            doctor.awaitClean(Risk.UNPROTECTED_BRANCH);
        }
    }

    @Test
    void bundleHasNoSecretsOrPayloads() throws Exception {
        try (Warehouse warehouse = new Warehouse(); Doctor doctor = Doctor.start(directory, Place.HERE, "")) {
            assertThat(doctor.run("viewer").exitCode()).isZero();
            warehouse.status = 500;
            doctor.post("shop", "sagas", warehouse.saga().replaceFirst("\"compensate\":[^,]*,", ""));
            Eventually.holds("a call fails", Duration.ofMinutes(1),
                    () -> doctor.get("viewer", "participants").toString().contains("lastError"));
            Files.writeString(directory.resolve("settings.yaml"), "confidential: 1\nversion: 1\n");
            doctor.awaitFound(Risk.SETTINGS, "cannot load");
            Path bundle = directory.resolve("bundle.zip");
            Path metrics = directory.resolve("doctor.prom");

            Cli.Outcome outcome = doctor.run("viewer", "--bundle=" + bundle, "--prometheus=" + metrics);

            System.out.println(outcome.out());
            assertThat(outcome.exitCode()).isOne();
            assertThat(outcome.err()).contains("Wrote").doesNotContain("did not supply");
            assertThat(metrics).content().contains("holdfast_doctor_findings{name=\"settings\",risk=\"R12\"} 1");
            assertThat(unzip(bundle)).contains(warehouse.target(), "holdfast_ready", "cannot be undone")
                    .doesNotContain("confidential", "hf_", "s token", SettingsCredentials.sha256(Doctor.token("shop")));
            assertThat(doctor.run("viewer", "--ignore=R12", "--ignore=R6=" + warehouse.target()).exitCode()).isZero();
        }
    }

    private static String unzip(Path file) throws IOException {
        StringBuilder text = new StringBuilder();
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(file))) {
            while (zip.getNextEntry() != null) {
                text.append(new String(zip.readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        return text.toString();
    }

    @Test
    void migrationMismatchIsSettledByThePrintedCommand() throws Exception {
        try (EmbeddedPostgres postgres = EmbeddedPostgres.start();
                Database journal = new Database(postgres.getPostgresDatabase());
                Doctor doctor = Doctor.start(directory, Place.HERE, "")) {
            JdbcTemplate sql = new JdbcTemplate(postgres.getPostgresDatabase());
            journal.createTableSql().forEach(sql::execute);
            String gid = "-o'1 $HOME;\t*";
            sql.update(
                    "insert into holdfast_journal (id, service, gid, upstream, rules, instance, state, began_at_millis, told, problem)"
                            + " values (?, 'shop', ?, 'dtm', 1, 'a', 'VERIFYING', 1, 'yes', 'the engine rolled back')",
                    JournalId.ofGid(gid), gid);
            String option = "--move=" + Files.writeString(directory.resolve("my move.yaml"), """
                    service: shop
                    journal: "%s"
                    old: {engine: "%2$s"}
                    new: {engine: "%2$s"}
                    """.formatted(postgres.getJdbcUrl("postgres", "postgres"), doctor.url()));

            doctor.paste(doctor.printed(Risk.MIGRATION, option).findings().getFirst(), Map.of("REASON", "refunded"));

            CheckResult after = doctor.printed(Risk.MIGRATION, option);
            assertThat(after.status()).isEqualTo(CheckResult.Status.INCOMPLETE);
            assertThat(after.notes()).singleElement().asString().contains("No migration controller");

            Process controller = new Cli(directory).start(directory.resolve("guard.out"),
                    directory.resolve("guard.err"),
                    "migrate", "guard", option.replace("--move=", "--file="), "--port=0");
            try {
                Eventually.holds("the migration is clean", Duration.ofMinutes(2),
                        () -> doctor.printed(Risk.MIGRATION, option).status() == CheckResult.Status.CLEAN);
            } finally {
                controller.destroyForcibly().waitFor();
            }
        }
    }
}
