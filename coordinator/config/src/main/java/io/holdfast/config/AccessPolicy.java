package io.holdfast.config;

import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.RequestHeaders;
import io.holdfast.api.ErrorCode;
import java.net.InetAddress;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether an HTTP request is admitted. Denies cross-origin requests, DNS rebinding against a loopback listener, and requests
 * without a valid token. With a token any host name is accepted, because proxies forward the client's and a web page cannot know the
 * token. Thread-safe.
 */
public final class AccessPolicy {

    /** The reason for denying a request, with what would be allowed if that can be stated. */
    public record Denial(ErrorCode code, String message, @Nullable String allowed) {}

    private static final String BEARER = "bearer ";
    private static final Pattern LOOPBACK_HOST = Pattern
            .compile("(localhost|127\\.\\d{1,3}\\.\\d{1,3}\\.\\d{1,3}|\\[::1\\])(:\\d{1,5})?",
                    Pattern.CASE_INSENSITIVE);

    private final @Nullable AccessToken token;
    private final boolean loopbackNamesOnly;

    /**
     * @param token  the token that callers must send; null if none is required
     * @param listen the address that the process binds
     */
    public AccessPolicy(@Nullable AccessToken token, InetAddress listen) {
        this.token = token;
        this.loopbackNamesOnly = token == null && listen.isLoopbackAddress();
    }

    /** Returns why the request is denied, or null if it is admitted. */
    public @Nullable Denial check(String path, RequestHeaders headers) {
        String authority = headers.authority();
        if (loopbackNamesOnly && (authority == null || !LOOPBACK_HOST.matcher(authority).matches())) {
            return new Denial(ErrorCode.FORBIDDEN, "this server listens on loopback, but the request names another"
                    + " host", "Host: localhost, 127.0.0.0/8 or [::1]; any once the server has a token");
        }
        if (headers.contains(HttpHeaderNames.ORIGIN) && !isSameOrigin(headers, authority)) {
            return new Denial(ErrorCode.FORBIDDEN, "the request comes from a web page of another origin", null);
        }
        if (token != null && !path.startsWith("/health/") && !showsToken(headers, token)) {
            return new Denial(ErrorCode.UNAUTHENTICATED, "a valid token is required", "Authorization: Bearer TOKEN");
        }
        return null;
    }

    /** Ignores the scheme, because a proxy in front of this server may have ended TLS. */
    private static boolean isSameOrigin(RequestHeaders headers, @Nullable String authority) {
        return headers.getAll(HttpHeaderNames.ORIGIN).stream().allMatch(
                origin -> origin.equalsIgnoreCase("http://" + authority)
                        || origin.equalsIgnoreCase("https://" + authority));
    }

    private static boolean showsToken(RequestHeaders headers, AccessToken token) {
        String given = headers.get(HttpHeaderNames.AUTHORIZATION, "");
        return given.regionMatches(true, 0, BEARER, 0, BEARER.length())
                && token.matches(given.substring(BEARER.length()).strip());
    }
}
