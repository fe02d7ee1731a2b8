package io.holdfast.discovery;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The network address of one instance of a service.
 *
 * @param host   lower case; an IPv6 address in brackets
 * @param weight the relative share of calls; positive
 */
public record ServiceEndpoint(String host, int port, boolean tls, double weight) {

    private static final Pattern SYNTAX = Pattern.compile("([\\w.-]+|\\[[0-9a-fA-F:.]+])(?::(\\d{1,5}))?");
    private static final int MAX_PORT = 65_535;

    /** Parses {@code HOST:PORT}. */
    static Optional<ServiceEndpoint> parse(String text) {
        return parse(text, 0);
    }

    /** Parses {@code HOST[:PORT]}. */
    static Optional<ServiceEndpoint> parse(String text, int defaultPort) {
        Matcher parts = SYNTAX.matcher(text);
        if (!parts.matches()) {
            return Optional.empty();
        }
        int port = parts.group(2) == null ? defaultPort : Integer.parseInt(parts.group(2));
        return port < 1 || port > MAX_PORT
                ? Optional.empty()
                : Optional.of(new ServiceEndpoint(parts.group(1).toLowerCase(Locale.ROOT), port, false, 1));
    }

    /** Parses a comma-separated list; empty if any element is malformed. */
    static Optional<List<ServiceEndpoint>> parseAll(String text, int defaultPort) {
        List<Optional<ServiceEndpoint>> all = Stream.of(text.split(",", -1)).map(one -> parse(one, defaultPort))
                .toList();
        return all.contains(Optional.<ServiceEndpoint>empty())
                ? Optional.empty()
                : Optional.of(all.stream().flatMap(Optional::stream).toList());
    }

    /** Returns {@code HOST:PORT}. */
    public String authority() {
        return host + ":" + port;
    }
}
