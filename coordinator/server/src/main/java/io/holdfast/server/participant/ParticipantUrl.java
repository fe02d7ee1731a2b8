package io.holdfast.server.participant;

import com.linecorp.armeria.common.RequestTarget;
import io.holdfast.engine.operations.HostName;
import java.net.InetAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Locale;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The parsed URL of a participant. The parser is strict: it refuses URLs that different parsers would read differently. Immutable.
 *
 * @param protocol how it is called
 * @param tls     https, grpcs or jsonrpcs
 * @param host    lower case; an IPv6 address without brackets
 * @param literal the address if {@code host} is one
 * @param port    1 to 65535
 * @param path    starts with a slash; visible ASCII
 * @param query   without the question mark; visible ASCII; may be empty
 */
record ParticipantUrl(Protocol protocol, boolean tls, String host, @Nullable InetAddress literal, int port, String path,
        String query) {

    enum Protocol {
        HTTP, GRPC, JSON_RPC
    }

    /** The limit that servers and proxies commonly have. */
    static final int MAX_CHARS = 2_048;

    /** The same URLs return at every branch and every call; so many are remembered at most. */
    private static final int MAX_REMEMBERED = 4_096;
    private static final Pattern PORT = Pattern.compile(":[1-9][0-9]{0,4}");
    private static final Pattern METHOD = Pattern.compile("/[A-Za-z_][A-Za-z0-9_.]*/[A-Za-z_][A-Za-z0-9_]*");

    private static final ConcurrentHashMap<String, ParticipantUrl> REMEMBERED = new ConcurrentHashMap<>();

    static ParticipantUrl parse(String text) throws AddressRejected {
        ParticipantUrl known = REMEMBERED.get(text);
        if (known != null) {
            return known;
        }
        ParticipantUrl url = parsed(text);
        if (REMEMBERED.size() >= MAX_REMEMBERED) {
            REMEMBERED.clear();
        }
        REMEMBERED.put(text, url);
        return url;
    }

    private static ParticipantUrl parsed(String text) throws AddressRejected {
        if (text.length() > MAX_CHARS) {
            throw AddressRejected.malformed(text,
                    "it has " + text.length() + " characters; allowed: at most " + MAX_CHARS);
        }
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c <= ' ' || c == 0x7f || c == '\\') {
                throw AddressRejected.malformed(text, "spaces, control characters and backslashes are not allowed");
            }
        }
        if (text.indexOf('#') >= 0) {
            throw AddressRejected.malformed(text, "a fragment (#) is not allowed");
        }
        for (Scheme scheme : Scheme.values()) {
            int start = scheme.prefix.length();
            if (text.regionMatches(true, 0, scheme.prefix, 0, start)) {
                int authorityEnd = firstOf(text, start, "/?");
                return withAuthority(text, scheme, text.substring(start, authorityEnd), text.substring(authorityEnd));
            }
        }
        throw AddressRejected.malformed(text, text.startsWith("topic://")
                ? "a topic is allowed only in a message step"
                : "it must begin with http:// or https://, with grpc:// or grpcs:// for gRPC, or with jsonrpc:// or"
                        + " jsonrpcs:// for JSON-RPC");
    }

    private enum Scheme {
        HTTP(Protocol.HTTP, false, "http://", 80),
        HTTPS(Protocol.HTTP, true, "https://", 443),
        GRPC(Protocol.GRPC, false, "grpc://", 0),
        GRPCS(Protocol.GRPC, true, "grpcs://", 0),
        JSON_RPC(Protocol.JSON_RPC, false, "jsonrpc://", 80),
        JSON_RPCS(Protocol.JSON_RPC, true, "jsonrpcs://", 443);

        private final Protocol protocol;
        private final boolean tls;
        private final String prefix;
        /** 0 if there is no default port. */
        private final int defaultPort;

        Scheme(Protocol protocol, boolean tls, String prefix, int defaultPort) {
            this.protocol = protocol;
            this.tls = tls;
            this.prefix = prefix;
            this.defaultPort = defaultPort;
        }
    }

    private static ParticipantUrl withAuthority(String text, Scheme scheme, String authority, String rest)
            throws AddressRejected {
        if (authority.indexOf('@') >= 0) {
            throw AddressRejected.malformed(text, "user information (@) is not allowed");
        }
        boolean bracketed = authority.startsWith("[");
        int hostEnd = bracketed ? authority.indexOf(']') + 1 : firstOf(authority, 0, ":");
        String host = authority.substring(0, hostEnd).toLowerCase(Locale.ROOT);
        InetAddress literal = null;
        if (!bracketed) {
            literal = IpLiteral.v4(host);
        } else if (hostEnd > 1) {
            literal = IpLiteral.v6(host.substring(1, hostEnd - 1));
        }
        if (literal == null && (bracketed || !HostName.isValid(host))) {
            throw AddressRejected.malformed(text,
                    "a host is required: a host name, a dotted-decimal IPv4 address or an IPv6 address in brackets");
        }
        int question = firstOf(rest, 0, "?");
        String path = question == 0 ? "/" : rest.substring(0, question);
        String query = question == rest.length() ? "" : rest.substring(question + 1);
        if (scheme.protocol == Protocol.GRPC && !METHOD.matcher(rest).matches()) {
            throw AddressRejected.malformed(text, "the path of a gRPC URL must be /package.Service/Method");
        }
        ParticipantUrl url = new ParticipantUrl(scheme.protocol, scheme.tls,
                literal == null ? host : literal.getHostAddress(), literal,
                port(text, authority.substring(hostEnd), scheme.defaultPort), encoded(text, path),
                encoded(text, query));
        if (RequestTarget.forClient(url.path + "?" + url.query) == null) {
            // The HTTP client would refuse it at every call, forever.
            throw AddressRejected.malformed(text, "encoded control characters are not allowed");
        }
        if (url.protocol == Protocol.JSON_RPC && url.parameter(JsonRpcExchange.METHOD).isEmpty()) {
            throw AddressRejected.malformed(text, "a JSON-RPC URL requires the query parameter method");
        }
        return url;
    }

    private static int port(String text, String afterHost, int defaultPort) throws AddressRejected {
        if (afterHost.isEmpty() && defaultPort != 0) {
            return defaultPort;
        }
        if (PORT.matcher(afterHost).matches()) {
            int port = Integer.parseInt(afterHost.substring(1));
            if (port <= 65_535) {
                return port;
            }
        }
        throw AddressRejected.malformed(text, "the port must be 1 to 65535");
    }

    /** Keeps legal characters, so that the participant sees the path that it registered, and escapes the others. */
    private static String encoded(String text, String part) throws AddressRejected {
        StringBuilder encoded = new StringBuilder(part.length() + 16);
        for (byte b : part.getBytes(StandardCharsets.UTF_8)) {
            if (b > ' ' && "\"<>^`{|}".indexOf(b) < 0) {
                encoded.append((char) b);
            } else {
                encoded.append('%').append(HexFormat.of().withUpperCase().toHexDigits(b));
            }
        }
        for (int i = encoded.indexOf("%"); i >= 0; i = encoded.indexOf("%", i + 1)) {
            if (i + 2 >= encoded.length() || !HexFormat.isHexDigit(encoded.charAt(i + 1))
                    || !HexFormat.isHexDigit(encoded.charAt(i + 2))) {
                throw AddressRejected.malformed(text, "a % must be followed by two hexadecimal digits");
            }
        }
        return encoded.toString();
    }

    /** Whether it names a method of gRPC. */
    boolean grpc() {
        return protocol == Protocol.GRPC;
    }

    /** The first value of a parameter of the query; empty if there is none. */
    String parameter(String name) {
        for (String parameter : query.split("&", -1)) {
            if (parameter.startsWith(name + "=")) {
                return URLDecoder.decode(parameter.substring(name.length() + 1), StandardCharsets.UTF_8);
            }
        }
        return "";
    }

    /** Host and port as the header names them. The usual port is left out, because some servers recognise their host only without it. */
    String authority() {
        String name = host.indexOf(':') < 0 ? host : '[' + host + ']';
        return port == (tls ? 443 : 80) ? name : name + ':' + port;
    }

    private static int firstOf(String text, int from, String characters) {
        for (int i = from; i < text.length(); i++) {
            if (characters.indexOf(text.charAt(i)) >= 0) {
                return i;
            }
        }
        return text.length();
    }
}
