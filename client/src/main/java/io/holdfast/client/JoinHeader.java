package io.holdfast.client;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * What a request to another service carries, so that the branches that it causes join the transaction of the caller.
 *
 * @param path      the numbers of the requests that led to it, for example {@code 2.1}: it keeps branch ids unique over services
 * @param remaining the time left until the deadline
 */
record JoinHeader(String gid, String path, Duration remaining) {

    static final String NAME = "holdfast-context";
    private static final String ALGORITHM = "HmacSHA256";
    private static final int SIGNATURE_BYTES = 16;
    private static final Pattern FORM = Pattern
            .compile("([A-Za-z0-9_.*+%-]{1,1152});(\\d{1,6}(?:\\.\\d{1,6}){0,15});(\\d{1,12})(?:;([0-9a-f]{32}))?");

    /** @param token of the coordinator, which all its services know; null for none */
    String text(@Nullable String token) {
        String content = URLEncoder.encode(gid, StandardCharsets.UTF_8) + ";" + path + ";" + remaining.toMillis();
        return token == null ? content : content + ";" + signature(content, token);
    }

    /** @throws IllegalArgumentException if it is malformed, or its signature is not valid */
    static JoinHeader verified(String text, Client client) {
        return parse(text, client.settings().token());
    }

    /** @throws IllegalArgumentException if it is malformed, or not signed with this token */
    static JoinHeader parse(String text, @Nullable String token) {
        Matcher parts = FORM.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException("the header " + NAME + " is malformed");
        }
        if (token != null) {
            String expected = signature(text.substring(0, parts.end(3)), token);
            String given = parts.group(4) == null ? "" : parts.group(4);
            if (!MessageDigest.isEqual(expected.getBytes(StandardCharsets.US_ASCII),
                    given.getBytes(StandardCharsets.US_ASCII))) {
                throw new IllegalArgumentException("the header " + NAME
                        + " is not signed with the token of this service: both services need the same holdfast.token");
            }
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

    private static String signature(String content, String token) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(token.getBytes(StandardCharsets.UTF_8), ALGORITHM));
            return HexFormat.of().formatHex(mac.doFinal(content.getBytes(StandardCharsets.US_ASCII)), 0,
                    SIGNATURE_BYTES);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java has " + ALGORITHM, e);
        }
    }
}
