package io.holdfast.config;

import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.RequestHeaders;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/** Reads the token from the {@code Authorization} header. */
final class Credentials {

    static final String BEARER = "Bearer ";
    private static final String BASIC = "Basic ";

    private Credentials() {
    }

    /** Returns the bearer token or the password of Basic credentials; empty if the header is missing or malformed. */
    static String token(RequestHeaders headers) {
        String value = headers.get(HttpHeaderNames.AUTHORIZATION, "");
        if (hasScheme(value, BEARER)) {
            return value.substring(BEARER.length()).strip();
        }
        return hasScheme(value, BASIC) ? password(value.substring(BASIC.length()).strip()) : "";
    }

    private static boolean hasScheme(String value, String scheme) {
        return value.regionMatches(true, 0, scheme, 0, scheme.length());
    }

    private static String password(String encoded) {
        try {
            String pair = new String(Base64.getDecoder().decode(encoded), StandardCharsets.ISO_8859_1);
            int colon = pair.indexOf(':');
            return colon < 0 ? "" : pair.substring(colon + 1);
        } catch (IllegalArgumentException e) {
            return "";
        }
    }
}
