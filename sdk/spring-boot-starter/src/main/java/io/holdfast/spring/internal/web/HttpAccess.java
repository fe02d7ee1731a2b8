package io.holdfast.spring.internal.web;

import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletRequestWrapper;
import jakarta.servlet.http.HttpServletRequest;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Decides which callers reach participants over HTTP: those that show the token. Without one, programs on the same machine do, but no web
 * page that a browser there has open, and nothing that a proxy there passes on.
 */
public final class HttpAccess {

    private static final String BEARER = "bearer ";
    private static final Pattern ADDRESS = Pattern.compile("[0-9a-fA-F:.]+(%.*)?");
    /** What Tomcat leaves on a request whose address may come from a header, with {@code server.forward-headers-strategy=native}. */
    private static final String IS_FORWARDED = "org.apache.tomcat.request.forwarded";

    private final byte[] token;

    /** @param token empty for none */
    public HttpAccess(String token) {
        this.token = token.getBytes(StandardCharsets.UTF_8);
    }

    boolean hasToken() {
        return token.length > 0;
    }

    /** Why a request is refused; null if it is not. */
    public @Nullable String refusal(HttpServletRequest request) {
        if (hasToken()) {
            String given = String.valueOf(request.getHeader("Authorization"));
            boolean isRight = given.regionMatches(true, 0, BEARER, 0, BEARER.length()) && MessageDigest.isEqual(token,
                    given.substring(BEARER.length()).strip().getBytes(StandardCharsets.UTF_8));
            return isRight
                    ? null
                    : "a valid token is required: send Authorization: Bearer TOKEN with the value of"
                            + " holdfast.http.token";
        }
        // Filters may have replaced the address by one that a header names.
        HttpServletRequest received = received(request);
        if (!isLoopback(received.getRemoteAddr()) || !isLoopbackName(received.getServerName())
                || received.getAttribute(IS_FORWARDED) != null || hasHeader(received, HttpAccess::isOfProxy)) {
            return "without holdfast.http.token, only direct requests to localhost from this machine are accepted";
        }
        if (hasHeader(received, name -> name.equals("origin") || name.startsWith("sec-fetch-"))) {
            return "without holdfast.http.token, requests from browsers are rejected";
        }
        return null;
    }

    private static HttpServletRequest received(HttpServletRequest request) {
        ServletRequest inner = request;
        while (inner instanceof ServletRequestWrapper wrapper) {
            inner = wrapper.getRequest();
        }
        return inner instanceof HttpServletRequest http ? http : request;
    }

    private static boolean isOfProxy(String header) {
        return header.startsWith("x-forwarded-") || List.of("forwarded", "x-real-ip", "via").contains(header);
    }

    private interface HeaderName {
        boolean fits(String lowerCase);
    }

    private static boolean hasHeader(HttpServletRequest request, HeaderName wanted) {
        return Collections.list(request.getHeaderNames()).stream()
                .anyMatch(name -> wanted.fits(name.toLowerCase(Locale.ROOT)));
    }

    private static boolean isLoopbackName(@Nullable String host) {
        return host != null && (host.equalsIgnoreCase("localhost") || isLoopback(host.replaceAll("[\\[\\]]", "")));
    }

    private static boolean isLoopback(@Nullable String address) {
        try {
            // Never a name, which would have to be looked up.
            return address != null && ADDRESS.matcher(address).matches()
                    && InetAddress.getByName(address).isLoopbackAddress();
        } catch (UnknownHostException e) {
            return false;
        }
    }
}
