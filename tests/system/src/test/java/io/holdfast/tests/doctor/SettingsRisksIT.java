package io.holdfast.tests.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.admin.health.Finding;
import io.holdfast.admin.health.Risk;
import io.holdfast.tests.process.Place;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("nightly")
class SettingsRisksIT {

    private static final String TCC = "{\"mode\":\"tcc\"}";

    @TempDir
    Path directory;

    @Test
    void printedEditsFixTokens() throws Exception {
        try (Doctor doctor = Doctor.start(directory, Place.HERE,
                Doctor.entry("old.job", "service") + Doctor.entry("billing", "admin, branches: [invoice]")
                        + Doctor.entry("acme-viewer", "viewer, tenant: acme") + "tenants: [acme]\n"
                        + "flow-rules:\n  - {resource: old.job, limitApp: other, grade: THREAD, count: 1}\n")) {
            assertThat(doctor.get("acme-viewer", "health-report").path("code").asText()).isEqualTo("forbidden");
            assertThat(doctor.get("viewer", "health-report?unusedSeconds=0").toString()).contains("from 1 to");
            assertThat(doctor.get("viewer", "health-report").toString()).contains("Unused so far")
                    .doesNotContain("No node has seen");
            for (int i = 0; i < 10; i++) {
                assertThat(doctor.post("billing", "transactions", TCC)).isEqualTo(201);
            }

            doctor.fix(Risk.ADMIN_TOKEN, "billing");
            doctor.fix(Risk.TOKENS_AND_QUOTAS, "old.job");

            assertThat(doctor.check(Risk.TOKENS_AND_QUOTAS).findings()).extracting(Finding::subject)
                    .containsExactly("operator", "shop");
            assertThat(doctor.post("old.job", "transactions", TCC)).isEqualTo(401);
            assertThat(doctor.post("billing", "transactions", TCC)).isEqualTo(201);
            assertThat(directory.resolve("settings.yaml")).content().contains("# A comment.");
        }
    }

    @Test
    void printedEditsChangeOnlyTheirFlowRule() throws Exception {
        try (Doctor doctor = Doctor.start(directory, Place.HERE, """
                flow-rules:
                - {resource: "*", limitApp: gone, count: 5}
                - {resource: shop, limitApp: gone, count: 5}
                - {resource: shop, count: 1000}
                - {resource: shop, grade: 0, count: 1}
                """)) {
            doctor.fix(Risk.SETTINGS, "*/gone/QPS");
            doctor.fix(Risk.SETTINGS, "shop/gone/QPS");
            assertThat(doctor.post("shop", "transactions", "{\"mode\":\"tcc\",\"deadlineMillis\":600000}"))
                    .isEqualTo(201);
            try (var _ = new Load(200,
                    () -> doctor.post("shop", "transactions", "{\"mode\":\"tcc\",\"gid\":\"second\"}"))) {
                doctor.fix(Risk.DEGRADATION, "shop/default/THREAD");
                doctor.awaitClean(Risk.DEGRADATION);
            }
            Path file = directory.resolve("settings.yaml");
            String edited = Files.readString(file);
            assertThat(edited).contains("count: 1000}", "grade: 0, count: 2}");

            Files.delete(file);
            Finding unreadable = doctor.awaitPrinted(Risk.SETTINGS, "cannot load");
            Path source = Files.writeString(directory.resolve("source.yaml"), "misspelled: 1\n" + edited);
            Map<String, String> files = Map.of("SETTINGS_FILE", source.toString(), "NODE_SETTINGS", file.toString());
            assertThat(doctor.attempt(unreadable, files, "").out()).contains("misspelled");
            assertThat(file).doesNotExist();
            Files.writeString(source, edited);
            doctor.paste(unreadable, files);
            doctor.awaitClean(Risk.SETTINGS);
        }
    }

    @Test
    void aBlockIsLiftedOnlyWithAChosenLimit() throws Exception {
        try (Doctor doctor = Doctor.start(directory, Place.HERE, "flow-rules: [{resource: shop, count: 0}]\n");
                var _ = new Load(500, () -> doctor.post("shop", "transactions", TCC))) {
            Finding blocked = doctor.awaitPrinted(Risk.DEGRADATION, "shop/default/QPS");
            assertThat(doctor.attempt(blocked, Map.of(), "").exitCode()).isNotZero();
            doctor.paste(blocked, Map.of("LIMIT", "100"));
            doctor.awaitClean(Risk.DEGRADATION);
        }
    }
}
