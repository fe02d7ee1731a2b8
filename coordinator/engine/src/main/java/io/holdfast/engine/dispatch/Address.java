package io.holdfast.engine.dispatch;

import io.holdfast.api.internal.BranchAddress;
import io.holdfast.api.internal.ServiceAddress;
import java.util.Locale;

/** The parts of a URL by which calls are distributed. */
public final class Address {

    private Address() {
    }

    /**
     * Host and port, in lower case, by which targets are told apart: the part after {@code ://}, or the start of a URL
     * without a scheme as in gRPC, up to the next slash or question mark. For a branch address, its name and fence. For a service
     * address, the service instead of its registry.
     */
    public static String authority(String url) {
        ServiceAddress service = ServiceAddress.tryParse(url);
        if (service != null) {
            return service.target();
        }
        int start = start(url);
        return url.substring(start, end(url, start, isBranch(url) ? "~/" : "/?#")).toLowerCase(Locale.ROOT);
    }

    /** The key of a concurrency limit: the {@link #authority} without a fence, and with the default port of HTTP or HTTPS. */
    static String participant(String url) {
        BranchAddress branch = BranchAddress.tryParse(url);
        if (branch != null) {
            return new BranchAddress(branch.name(), "").toString();
        }
        String authority = authority(url);
        if (authority.lastIndexOf(':') > authority.lastIndexOf(']')) {
            return authority;
        }
        return authority + (url.toLowerCase(Locale.ROOT).startsWith("https:") ? ":443" : ":80");
    }

    /** The {@link #participant}, but for all ports of its host. */
    static String withoutPort(String url) {
        return participant(url).replaceFirst(":\\d+$", "");
    }

    /** What follows host and port, without the query. */
    static String path(String url) {
        if (isBranch(url)) {
            return "";
        }
        int start = end(url, start(url), "/?#");
        return url.substring(start, end(url, start, "?#"));
    }

    /** A gRPC address without a scheme can have a host named {@code branch}, but a port follows it. */
    private static boolean isBranch(String url) {
        return BranchAddress.tryParse(url) != null;
    }

    private static int start(String url) {
        int scheme = url.indexOf("://");
        // After the first slash it belongs to a path or a query.
        return scheme >= 0 && url.indexOf('/') == scheme + 1 ? scheme + 3 : 0;
    }

    private static int end(String url, int from, String delimiters) {
        int end = from;
        while (end < url.length() && delimiters.indexOf(url.charAt(end)) < 0) {
            end++;
        }
        return end;
    }
}
