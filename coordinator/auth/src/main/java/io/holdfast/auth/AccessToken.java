package io.holdfast.auth;

import io.holdfast.api.internal.ContextKeys;
import io.holdfast.api.internal.ContextSignature;
import io.holdfast.config.ConfigException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.List;

/**
 * The secret that clients send in {@code Authorization: Bearer}. There may be several while one replaces another: the server accepts all of
 * them, and sends the first one itself. Never printed. Thread-safe.
 */
public final class AccessToken {

    /** Shorter ones could be guessed over the network. */
    public static final int MIN_CHARS = 16;
    /** Fits into one header line of any client. */
    public static final int MAX_CHARS = 1_024;
    /** Each request is compared with every token. */
    public static final int MOST = 4;

    private volatile List<byte[]> taken;

    /**
     * @param text 16 to 1024 visible ASCII characters; up to four tokens, each on its own line
     * @throws ConfigException if the text is anything else; the message does not contain it
     */
    public AccessToken(String text) {
        List<String> tokens = text.lines().map(String::strip).filter(line -> !line.isEmpty()).toList();
        if (tokens.isEmpty() || tokens.size() > MOST) {
            throw new ConfigException(tokens.size() + " tokens are not allowed; allowed: 1 to " + MOST);
        }
        this.taken = tokens.stream().map(AccessToken::bytes).toList();
    }

    private static byte[] bytes(String token) {
        boolean visible = token.chars().allMatch(c -> c > ' ' && c < 0x7f);
        if (!visible || token.length() < MIN_CHARS || token.length() > MAX_CHARS) {
            throw new ConfigException("token (of " + token.length() + " characters) is not allowed; allowed: "
                    + MIN_CHARS + " to " + MAX_CHARS + " visible ASCII characters");
        }
        return token.getBytes(StandardCharsets.US_ASCII);
    }

    /** Replaces these tokens by those of {@code newer}. */
    public void renew(AccessToken newer) {
        taken = newer.taken;
    }

    /** Compares in a time that depends only on the length of {@code candidate}. */
    public boolean matches(String candidate) {
        byte[] shown = candidate.getBytes(StandardCharsets.UTF_8);
        boolean matches = false;
        for (byte[] token : taken) {
            matches |= MessageDigest.isEqual(token, shown);
        }
        return matches;
    }

    /** Whether one of these tokens has signed the content of a context header. */
    public boolean hasSigned(String content, String signature) {
        boolean matches = false;
        for (byte[] token : taken) {
            matches |= ContextSignature.matches(signature, content, new String(token, StandardCharsets.US_ASCII));
        }
        return matches;
    }

    /** The context keys of a caller with this tenant; an empty tenant gets the root keys. */
    public ContextKeys contextKeys(String tenant) {
        return ContextKeys.derive(taken, tenant);
    }

    /** The first token, for the environment of a child process. A secret. */
    public String value() {
        return new String(taken.getFirst(), StandardCharsets.US_ASCII);
    }

    /** The header value with which a node sends the first token to another node. A secret. */
    public String bearer() {
        return "Bearer " + value();
    }

    @Override
    public String toString() {
        return "AccessToken[hidden]";
    }
}
