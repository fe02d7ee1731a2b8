package io.holdfast.examples.tenant;

import io.holdfast.components.Tokens;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/**
 * The tokens of a run with tenants, and the coordinator's settings that declare them. Tokens are read on use, so a new tenant needs no restart.
 *
 * @param directory holds one file per token; only the owner of the run may read it
 */
public record TenantTokens(Path directory) {

    public Path settingsFile() {
        return directory.resolve("settings.yaml");
    }

    public Path adminFile() {
        return directory.resolve("admin.token");
    }

    public Path workerFile() {
        return directory.resolve("workers.token");
    }

    /** Issues the missing tokens and replaces the settings. */
    public void declare(List<Tenant> tenants) throws IOException {
        issue(adminFile());
        issue(workerFile());
        StringBuilder yaml = new StringBuilder("tenants: ").append(tenants.stream().map(Tenant::name).toList())
                .append("\ntokens:\n  workers: {role: worker, sha256: '%s'}\n"
                        .formatted(Tokens.sha256(read(workerFile()))));
        for (Tenant tenant : tenants) {
            issue(file(tenant));
            yaml.append("  %1$s-shop: {role: service, tenant: %1$s, sha256: '%2$s'}\n".formatted(tenant.name(),
                    Tokens.sha256(of(tenant))));
        }
        replace(settingsFile(), yaml.append("version: 1\n").toString());
    }

    public boolean isDeclared(Tenant tenant) {
        return Files.exists(file(tenant));
    }

    public String admin() {
        return read(adminFile());
    }

    public String of(Tenant tenant) {
        return read(file(tenant));
    }

    private Path file(Tenant tenant) {
        return directory.resolve(tenant.name() + ".token");
    }

    private void issue(Path file) throws IOException {
        if (Files.notExists(file)) {
            replace(file, Tokens.create());
        }
    }

    private void replace(Path file, String content) throws IOException {
        Files.move(Files.writeString(Files.createTempFile(directory, "new", ".part"), content), file,
                StandardCopyOption.ATOMIC_MOVE);
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the token in " + file, e);
        }
    }
}
