package io.holdfast.examples.tenant;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;

/**
 * The tokens of a run with tenants, and the coordinator's settings that declare them. Tokens are read on use, so a new tenant needs no restart.
 *
 * @param directory holds one file per token; only the owner of the run may read it
 */
public record TenantTokens(Path directory) {

    private static final SecureRandom RANDOM = new SecureRandom();
    private static final int TOKEN_BYTES = 32;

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
                .append("\ntokens:\n  workers: {role: worker, sha256: '%s'}\n".formatted(sha256(workerFile())));
        for (Tenant tenant : tenants) {
            issue(file(tenant));
            yaml.append("  %1$s-shop: {role: service, tenant: %1$s, sha256: '%2$s'}\n".formatted(tenant.name(),
                    sha256(file(tenant))));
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
            byte[] secret = new byte[TOKEN_BYTES];
            RANDOM.nextBytes(secret);
            replace(file, "hf_" + HexFormat.of().formatHex(secret));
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

    private static String sha256(Path file) throws IOException {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(file)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }
}
