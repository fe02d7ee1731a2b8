package io.holdfast.admission.identity;

import io.holdfast.admission.settings.LiveSettings;
import io.holdfast.admission.settings.NamedToken;
import io.holdfast.admission.settings.Settings;
import io.holdfast.auth.Caller;
import io.holdfast.auth.CredentialStore;
import io.holdfast.auth.Principal;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.regex.Pattern;

/** Authenticates the named tokens of the current settings, and JWTs. Thread-safe. */
public final class SettingsCredentials implements CredentialStore {

    private static final Pattern TOKEN = Pattern.compile("hf_[0-9a-fA-F]{64}");

    private final JwtVerifier jwt;
    private final TokenUsage usage;
    private volatile Map<String, Caller> byHash = Map.of();
    private volatile boolean hasTenants;

    public SettingsCredentials(LiveSettings settings, JwtVerifier jwt, TokenUsage usage) {
        this.jwt = jwt;
        this.usage = usage;
        settings.onChange(this::index);
    }

    private void index(Settings settings) {
        Map<String, Caller> callers = new HashMap<>();
        for (NamedToken token : settings.tokens().values()) {
            Caller caller = new Caller.Authenticated(new Principal(token.name(), token.role(), token.tenant(),
                    token.branches(), token.calls(), token.topics(), null), null);
            token.sha256().forEach(hash -> callers.put(hash, caller));
        }
        byHash = callers;
        hasTenants = settings.tokens().values().stream().anyMatch(token -> token.tenant() != null);
    }

    @Override
    public boolean hasNamedTokens() {
        return !byHash.isEmpty();
    }

    @Override
    public boolean hasTenants() {
        return hasTenants;
    }

    @Override
    public Caller authenticate(String secret) {
        if (isNamedToken(secret)) {
            // The timing of the lookup can reveal only the hash, not the token.
            return withHash(sha256(secret));
        }
        if (!JwtVerifier.isJwt(secret)) {
            return Caller.UNKNOWN;
        }
        try {
            var person = jwt.verify(secret);
            return new Caller.Authenticated(Principal.person(person.subject(), person.role(), person.tenant()),
                    person.expiresAt());
        } catch (InvalidJwtException e) {
            return new Caller.Anonymous(String.valueOf(e.getMessage()));
        }
    }

    static boolean isNamedToken(String secret) {
        return TOKEN.matcher(secret).matches();
    }

    /** The holder of the named token with this hash; anonymous if the current settings have none. */
    Caller withHash(String hash) {
        Caller caller = byHash.getOrDefault(hash, Caller.UNKNOWN);
        usage.record(caller);
        return caller;
    }

    /** The hash by which the settings name a token. */
    public static String sha256(String token) {
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.US_ASCII)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JVM supports SHA-256", e);
        }
    }
}
