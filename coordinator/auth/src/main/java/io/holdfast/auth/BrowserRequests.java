package io.holdfast.auth;

import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.RequestHeaders;
import io.netty.util.AsciiString;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Recognizes requests that a web page may have made a browser send. */
final class BrowserRequests {

    private static final Pattern LOOPBACK_HOST = Pattern
            .compile("(localhost|127\\.\\d{1,3}\\.\\d{1,3}\\.\\d{1,3}|\\[::1\\])(:\\d{1,5})?",
                    Pattern.CASE_INSENSITIVE);
    private static final Pattern LITERAL_HOST = Pattern
            .compile("(\\d{1,3}(\\.\\d{1,3}){3}|\\[[0-9a-fA-F:.]+\\])(:\\d{1,5})?");

    private BrowserRequests() {
    }

    static boolean namesLoopback(RequestHeaders headers) {
        return hasHost(headers, LOOPBACK_HOST);
    }

    /** A gRPC client that uses a registry sends the service name as its host. A browser's POST always carries Origin. */
    static boolean isNativeGrpc(RequestHeaders headers) {
        return headers.method() == HttpMethod.POST && !headers.contains(HttpHeaderNames.ORIGIN)
                && headers.get(HttpHeaderNames.CONTENT_TYPE, "").startsWith("application/grpc");
    }

    /** Includes other ports and subdomains of this site. Browsers report it only to HTTPS and loopback addresses. */
    static boolean isFromAnotherSite(RequestHeaders headers) {
        String site = headers.get(HttpHeaderNames.SEC_FETCH_SITE, "");
        return site.equals("cross-site") || site.equals("same-site");
    }

    /** Ignores the scheme, because a proxy in front of this server may have ended TLS. */
    static boolean isCrossOrigin(RequestHeaders headers) {
        return headers.contains(HttpHeaderNames.ORIGIN) && !headers.getAll(HttpHeaderNames.ORIGIN).stream().allMatch(
                origin -> origin.equalsIgnoreCase("http://" + headers.authority())
                        || origin.equalsIgnoreCase("https://" + headers.authority()));
    }

    /**
     * Returns the header that identifies the sender as a browser, or null. After DNS rebinding a page is same-origin, and its host name
     * looks like that of any other client, so the browser itself must be recognized. Every method but GET and HEAD carries Origin.
     */
    static @Nullable AsciiString identifyingHeader(RequestHeaders headers) {
        if (headers.contains(HttpHeaderNames.ORIGIN)) {
            return HttpHeaderNames.ORIGIN;
        }
        if (headers.contains(HttpHeaderNames.SEC_FETCH_SITE)) {
            return HttpHeaderNames.SEC_FETCH_SITE;
        }
        boolean isRead = headers.method() == HttpMethod.GET || headers.method() == HttpMethod.HEAD;
        if (!isRead || hasHost(headers, LITERAL_HOST)) {
            return null;
        }
        if (headers.get(HttpHeaderNames.USER_AGENT, "").startsWith("Mozilla/")) {
            return HttpHeaderNames.USER_AGENT;
        }
        // Some browsers let a page replace User-Agent, but they still send Accept-Language. So does fetch in Node.js, which differs by
        // sending Sec-Fetch-Mode without Sec-Fetch-Site. A page can set neither of those.
        return headers.contains(HttpHeaderNames.ACCEPT_LANGUAGE) && !headers.contains(HttpHeaderNames.SEC_FETCH_MODE)
                ? HttpHeaderNames.ACCEPT_LANGUAGE
                : null;
    }

    private static boolean hasHost(RequestHeaders headers, Pattern host) {
        String authority = headers.authority();
        return authority != null && host.matcher(authority).matches();
    }
}
