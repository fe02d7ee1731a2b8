package io.holdfast.auth;

import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.RequestHeaders;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/** Reads the token from the {@code Authorization} header. */
final class Credentials {

    static final String BEARER = "Bearer ";
    private static final String BASIC = "Basic ";
    private static final String EMPTY_PAIR = ":";

    private Credentials() {
    }

    /** Returns the bearer token or the password of Basic credentials; empty if the header is missing or malformed. */
    static String token(RequestHeaders headers) {
        String value = headers.get(HttpHeaderNames.AUTHORIZATION, "");
        if (hasScheme(value, BEARER)) {
            return value.substring(BEARER.length()).strip();
        }
        String pair = basicPair(value);
        return pair.substring(pair.indexOf(':') + 1);
    }

    /** Returns the user name of Basic credentials; empty if there is none. */
    static String user(RequestHeaders headers) {
        String pair = basicPair(headers.get(HttpHeaderNames.AUTHORIZATION, ""));
        return pair.substring(0, pair.indexOf(':'));
    }

    private static boolean hasScheme(String value, String scheme) {
        return value.regionMatches(true, 0, scheme, 0, scheme.length());
    }

    private static String basicPair(String value) {
        if (!hasScheme(value, BASIC)) {
            return EMPTY_PAIR;
        }
        try {
            String pair = new String(Base64.getDecoder().decode(value.substring(BASIC.length()).strip()),
                    StandardCharsets.ISO_8859_1);
            return pair.indexOf(':') < 0 ? EMPTY_PAIR : pair;
        } catch (IllegalArgumentException e) {
            return EMPTY_PAIR;
        }
    }
}
