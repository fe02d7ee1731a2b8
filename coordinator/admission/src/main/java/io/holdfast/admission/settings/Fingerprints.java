package io.holdfast.admission.settings;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;

/** Hashes that allow comparing settings without disclosing them. */
public final class Fingerprints {

    private Fingerprints() {
    }

    /** Returns one fingerprint per accepted hash. */
    public static List<String> ofCredentials(NamedToken token) {
        return token.sha256().stream().map(Fingerprints::sha256).sorted().toList();
    }

    /** Returns a fingerprint that changes with any permission of the token. */
    public static String ofPermissions(NamedToken token) {
        return sha256(
                List.of(token.role(), Objects.requireNonNullElse(token.tenant(), "*"), new TreeSet<>(token.branches()),
                        token.calls() == null ? "*" : new TreeSet<>(token.calls()), token.topics()).toString());
    }

    /** A shell drops the final line end when it passes a file to etcdctl. */
    static String ofDocument(String text) {
        return sha256(String.join("\n", text.strip().lines().toList()) + "\n");
    }

    static String sha256(String text) {
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JVM has SHA-256", e);
        }
    }
}
