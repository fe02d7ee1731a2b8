package io.holdfast.cli.client;

import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.Set;

/**
 * The address of a server: only scheme, host and port, so that no path is ignored silently and no password is printed.
 *
 * @param uri without user info, path, query and fragment
 */
record ServerAddress(URI uri) {

    private static final Set<String> SCHEMES = Set.of("http", "https");
    private static final int MAX_PORT = 65_535;

    /** @throws IllegalArgumentException if it is anything else; the message says what is wrong and never contains user info */
    static ServerAddress parse(String text) {
        if (text.contains("@")) {
            throw new IllegalArgumentException("a URL with user info (it has an @) is not allowed");
        }
        URI uri;
        try {
            uri = new URI(text);
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException(text + " is not a valid URL", e);
        }
        String wrong = wrong(uri);
        if (!wrong.isEmpty()) {
            throw new IllegalArgumentException(text + " is invalid: it " + wrong);
        }
        return new ServerAddress(uri);
    }

    private static String wrong(URI uri) {
        if (uri.getScheme() == null || !SCHEMES.contains(uri.getScheme().toLowerCase(Locale.ROOT))) {
            return "does not begin with http:// or https://";
        }
        if (uri.getHost() == null) {
            return "has no host";
        }
        if (uri.getPort() == 0 || uri.getPort() > MAX_PORT) {
            return "needs a port from 1 to " + MAX_PORT;
        }
        if (!uri.getPath().isEmpty() && !uri.getPath().equals("/")) {
            return "has a path";
        }
        if (uri.getRawQuery() != null) {
            return "has a query";
        }
        return uri.getRawFragment() == null ? "" : "has a fragment";
    }

    /** Whether others could read on the network what is sent to this address. */
    boolean isExposed() {
        return uri.getScheme().equalsIgnoreCase("http") && !isLoopback();
    }

    /** Decides by the text: a name that resolves to loopback now may resolve to another address next time. */
    private boolean isLoopback() {
        String host = uri.getHost();
        if (host.equalsIgnoreCase("localhost")) {
            return true;
        }
        try {
            return InetAddress.ofLiteral(host.startsWith("[") ? host.substring(1, host.length() - 1) : host)
                    .isLoopbackAddress();
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    @Override
    public String toString() {
        return uri.toString();
    }
}
