package io.holdfast.admission.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.admission.audit.AuditLog;
import io.holdfast.auth.Role;
import io.holdfast.files.DurableFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SettingsReloaderTest {

    @TempDir
    Path data;

    private volatile Instant now = Instant.EPOCH;

    private Path file() {
        return data.resolve("settings.yaml");
    }

    private SettingsReloader start() throws InterruptedException {
        return SettingsReloader.start(new FileSource(file()), data, true, new AuditLog(() -> now), () -> now);
    }

    private static void await(SettingsReloader reloader, Predicate<SourceStatus> condition) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
        reloader.refresh();
        while (!condition.test(reloader.live().status())) {
            assertThat(deadline - System.nanoTime()).isPositive();
            LockSupport.parkNanos(1_000_000);
        }
    }

    @Test
    void lastValidDocumentSurvivesDamageAndRestart() throws Exception {
        Files.writeString(file(), "tenants: [a]\nversion: 1");
        try (SettingsReloader reloader = start()) {
            Files.delete(file());
            await(reloader, status -> status.failure() != null);
            now = now.plusSeconds(300);
            assertThat(reloader.live().status().ageSeconds(now)).isEqualTo(300);
            Files.writeString(file(), "tenants: [b]");
            await(reloader, status -> status.refusal() != null && status.ageSeconds(now) == 0);
            assertThat(reloader.live().current().tenants()).containsExactly("a");
        }
        try (SettingsReloader reloader = start()) {
            assertThat(reloader.live().current().tenants()).containsExactly("a");
            Files.writeString(file(), "tenants: [b]\nversion: 1");
            await(reloader, status -> status.refusal() == null);
            assertThat(reloader.live().current().tenants()).containsExactly("b");
        }
    }

    @Test
    void firstStartRequiresAValidDocument() throws Exception {
        assertThatThrownBy(this::start).hasMessageContainingAll("no usable copy", "no such file");
        Files.writeString(file(), "tenants: [a]");
        assertThatThrownBy(this::start).hasMessageContaining("version is missing");
    }

    @Test
    void unwritableCopyDelaysNoChangeAndIsRetried() throws Exception {
        Path obstacle = Files.createDirectory(data.resolve(SettingsReloader.COPY + DurableFiles.NEXT));
        Files.writeString(file(), "tenants: [a]\nversion: 1");
        try (SettingsReloader reloader = start()) {
            assertThat(reloader.live().current().tenants()).containsExactly("a");
            assertThat(reloader.live().status().isUnsaved()).isTrue();
            Files.delete(obstacle);
            await(reloader, status -> !status.isUnsaved());
            assertThat(data.resolve(SettingsReloader.COPY)).hasSameTextualContentAs(file());
        }
    }

    @Test
    void anotherNodesCopyAppliesOnlyIfItIsNewerAndTheSourceFails() throws Exception {
        SettingsCopy newer = new SettingsCopy("tenants: [b]\nversion: 1", now.plusSeconds(2));
        Files.writeString(file(), "tenants: [a]\nversion: 1");
        try (SettingsReloader reloader = start()) {
            reloader.adopt("n2", newer);
            assertThat(reloader.live().current().tenants()).containsExactly("a");
            Files.delete(file());
            await(reloader, status -> status.failure() != null);
            reloader.adopt("n2", newer);
        }
        try (SettingsReloader reloader = start()) {
            reloader.adopt("n3", new SettingsCopy("tenants: [c]\nversion: 1", now.plusSeconds(1)));
            assertThat(reloader.live().current().tenants()).containsExactly("b");
        }
    }

    @Test
    void deletedTokenIsRevokedAndKeepsItsBranchesAcrossRestarts() throws Exception {
        NamedToken disabled = new NamedToken("leaked", Role.SERVICE, "a", Set.of(), Set.of("stock"), null, List.of());
        Files.writeString(file(),
                "{tenants: [a], version: 1, tokens: {leaked: {role: service, tenant: a, branches: stock, sha256: "
                        + "a".repeat(64) + "}}}");
        try (SettingsReloader reloader = start()) {
            Files.writeString(file(), "tenants: [a, b]\nversion: 1");
            await(reloader, status -> reloader.live().current().tenants().contains("b"));
            assertThat(reloader.live().current().tokens().values()).containsExactly(disabled);
        }
        assertThat(tokensAfterRestart("tenants: [a]").values()).containsExactly(disabled);
        assertThat(tokensAfterRestart("tenants: []")).isEmpty();
    }

    @Test
    void branchesOfADeletedTokenCanBeTransferredOrReleased() throws Exception {
        tokensAfterRestart("tokens: {old: {role: service, sha256: [], branches: [stock, pay]}}");
        assertThat(tokensAfterRestart("tokens: {new: {role: service, sha256: [], branches: [stock]}}"))
                .hasEntrySatisfying("old", token -> assertThat(token.branches()).containsExactly("pay"));
        tokensAfterRestart("tokens: {old: {role: service, sha256: []}}");
        assertThat(tokensAfterRestart("")).containsOnlyKeys("new");
    }

    @Test
    void damagedReservationsPreventTheStart() throws Exception {
        Files.writeString(data.resolve("settings.reservations.json"), "[{}]");
        assertThatThrownBy(() -> tokensAfterRestart("")).hasMessageContaining("settings.reservations.json");
    }

    private Map<String, NamedToken> tokensAfterRestart(String sections) throws Exception {
        Files.writeString(file(), sections + "\nversion: 1");
        try (SettingsReloader reloader = start()) {
            return reloader.live().current().tokens();
        }
    }

    @Test
    void aRestartDoesNotMakeAnUnchangedFileNewer() throws Exception {
        Instant written = Instant.parse("2020-01-01T00:00:00Z");
        Files.setLastModifiedTime(Files.writeString(file(), "version: 1"), FileTime.from(written));
        now = written.plusSeconds(60);
        start().close();
        try (SettingsReloader reloader = start()) {
            assertThat(reloader.live().status().copy()).extracting(SettingsCopy::readAt).isEqualTo(written);
        }
    }
}
