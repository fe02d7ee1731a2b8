package io.holdfast.client.internal.propagation;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.UnavailableException;
import io.holdfast.api.internal.ContextSignature;
import io.holdfast.client.internal.ClientRuntime;
import io.holdfast.client.internal.link.Link;
import io.holdfast.client.internal.link.NoAnswerException;
import io.holdfast.client.internal.link.RefusedException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What a request to another service carries, so that the branches that it causes join the transaction of the caller.
 *
 * @param path      the numbers of the requests that led to it, for example {@code 2.1}: it keeps branch ids unique over services
 * @param remaining the time left until the deadline
 */
public record JoinHeader(String gid, String path, Duration remaining) {

    public static final String NAME = "holdfast-context";
    private static final Pattern FORM = Pattern
            .compile("([A-Za-z0-9_.*+%-]{1,1152});(\\d{1,6}(?:\\.\\d{1,6}){0,15});(\\d{1,12})(?:;([0-9a-f]{32}))?");

    /** @param token of the coordinator, which all its services know; null for none */
    public String text(@Nullable String token) {
        String content = URLEncoder.encode(gid, StandardCharsets.UTF_8) + ";" + path + ";" + remaining.toMillis();
        return token == null ? content : content + ";" + ContextSignature.of(content, token);
    }

    /**
     * While a token is being replaced, the sender may have signed with another one than this service has. The coordinator knows both.
     *
     * @throws IllegalArgumentException if it is malformed, or its signature is not valid
     * @throws UnavailableException     if only the coordinator could verify the signature, and cannot be asked
     */
    static JoinHeader verified(String text, ClientRuntime client) {
        Matcher parts = FORM.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException("the header " + NAME + " is malformed");
        }
        String token = client.settings().token();
        String content = text.substring(0, parts.end(3));
        String signature = parts.group(4);
        if (token != null && (signature == null || !ContextSignature.matches(signature, content, token)
                && !isAcceptedByCoordinator(client.link(), content, signature))) {
            throw new IllegalArgumentException("the header " + NAME + " is not signed with the token of this service or"
                    + " another token of the coordinator: check holdfast.token in both services");
        }
        return new JoinHeader(gid(parts.group(1)), parts.group(2), Duration.ofMillis(Long.parseLong(parts.group(3))));
    }

    private static String gid(String encoded) {
        try {
            return URLDecoder.decode(encoded, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("the header " + NAME + " is malformed", e);
        }
    }

    private static boolean isAcceptedByCoordinator(Link link, String content, String signature) {
        try {
            return link.verifyContext(content, signature);
        } catch (NoAnswerException | RefusedException e) {
            throw new UnavailableException(e instanceof RefusedException refused ? refused.code() : ErrorCode.NO_LEADER,
                    "the header " + NAME + " is not signed with the token of this service, and the coordinator cannot"
                            + " verify it: " + e.getMessage(),
                    e);
        }
    }
}
