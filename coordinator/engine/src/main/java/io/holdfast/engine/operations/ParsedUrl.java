package io.holdfast.engine.operations;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.internal.ServiceAddress;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * A syntactically valid participant URL. The grammar is strict: it rejects URLs that different parsers would read differently.
 *
 * @param tls   true for https, grpcs and jsonrpcs
 * @param host  lower case; an IPv6 address without brackets
 * @param port  1 to 65535
 * @param path  starts with a slash; visible ASCII
 * @param query without the question mark; visible ASCII; may be empty
 */
public record ParsedUrl(Protocol protocol, boolean tls, String host, int port, String path, String query) {

    /** The protocol with which a participant is called. */
    public enum Protocol {
        HTTP, GRPC, JSON_RPC
    }

    /** The limit that servers and proxies commonly have. */
    private static final int MAX_CHARS = 2_048;

    private static final Pattern PORT = Pattern.compile(":[1-9][0-9]{0,4}");
    private static final Pattern METHOD = Pattern.compile("/[A-Za-z_][A-Za-z0-9_.]*/[A-Za-z_][A-Za-z0-9_]*");

    /** The escapes that the server's HTTP client rejects. In a query it also accepts line breaks. */
    private static final Pattern ENCODED_CONTROL = Pattern.compile("(?i)%(0[0-8a-f]|1[0-9ab]|7f)");
    private static final Pattern ENCODED_CONTROL_IN_QUERY = Pattern.compile("(?i)%(0[0-8bcef]|1[0-9ab]|7f)");

    /** Parses a URL, or throws {@link ApiProblem} with the code {@code invalid}. */
    public static ParsedUrl parse(String text) {
        if (text.length() > MAX_CHARS) {
            throw malformed(text,
                    "it has " + text.length() + " characters; allowed: at most " + MAX_CHARS);
        }
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c <= ' ' || c == 0x7f || c == '\\') {
                throw malformed(text, "spaces, control characters and backslashes are not allowed");
            }
        }
        if (text.indexOf('#') >= 0) {
            throw malformed(text, "a fragment (#) is not allowed");
        }
        for (Scheme scheme : Scheme.values()) {
            int start = scheme.prefix.length();
            if (text.regionMatches(true, 0, scheme.prefix, 0, start)) {
                int authorityEnd = firstOf(text, start, "/?");
                return withAuthority(text, scheme, text.substring(start, authorityEnd), text.substring(authorityEnd));
            }
        }
        if (text.startsWith("topic://")) {
            throw malformed(text, "a topic is allowed only in a message step");
        }
        String unsupported = ServiceAddress.scheme(text);
        // The address of a registry can contain a password.
        boolean mayHoldSecret = !unsupported.isEmpty() && firstOf(text, 0, "@?") < text.length();
        throw malformed(mayHoldSecret ? unsupported + "://..." : text,
                (unsupported.isEmpty() ? "" : "the scheme " + unsupported + " is not supported; ")
                        + "it must begin with http:// or https://, with grpc:// or grpcs:// for gRPC, or with jsonrpc:// or"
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

    private static ParsedUrl withAuthority(String text, Scheme scheme, String authority, String rest) {
        if (authority.indexOf('@') >= 0) {
            throw malformed(text, "user information (@) is not allowed");
        }
        boolean bracketed = authority.startsWith("[");
        int hostEnd = bracketed ? authority.indexOf(']') + 1 : firstOf(authority, 0, ":");
        String host = authority.substring(0, hostEnd).toLowerCase(Locale.ROOT);
        if (bracketed && hostEnd > 1) {
            host = host.substring(1, host.length() - 1);
        }
        if (!(bracketed ? IpSyntax.isV6(host) : IpSyntax.isV4(host) || HostName.isValid(host))) {
            throw malformed(text,
                    "a host is required: a host name, a dotted-decimal IPv4 address or an IPv6 address in brackets");
        }
        int question = firstOf(rest, 0, "?");
        String path = question == 0 ? "/" : rest.substring(0, question);
        String query = question == rest.length() ? "" : rest.substring(question + 1);
        if (scheme.protocol == Protocol.GRPC && !METHOD.matcher(rest).matches()) {
            throw malformed(text, "the path of a gRPC URL must be /package.Service/Method");
        }
        ParsedUrl url = new ParsedUrl(scheme.protocol, scheme.tls,
                host,
                port(text, authority.substring(hostEnd), scheme.defaultPort), encoded(text, path),
                encoded(text, query));
        if (ENCODED_CONTROL.matcher(url.path).find() || ENCODED_CONTROL_IN_QUERY.matcher(url.query).find()) {
            // The HTTP client would refuse it at every call, forever.
            throw malformed(text, "encoded control characters are not allowed");
        }
        if (url.protocol == Protocol.JSON_RPC && !namesMethod(url.query)) {
            throw malformed(text, "a JSON-RPC URL requires the query parameter method");
        }
        return url;
    }

    private static int port(String text, String afterHost, int defaultPort) {
        if (afterHost.isEmpty() && defaultPort != 0) {
            return defaultPort;
        }
        if (PORT.matcher(afterHost).matches()) {
            int port = Integer.parseInt(afterHost.substring(1));
            if (port <= 65_535) {
                return port;
            }
        }
        throw malformed(text, "the port must be 1 to 65535");
    }

    /** Keeps legal characters, so that the participant sees the path that it registered, and escapes the others. */
    private static String encoded(String text, String part) {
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
                throw malformed(text, "a % must be followed by two hexadecimal digits");
            }
        }
        return encoded.toString();
    }

    private static boolean namesMethod(String query) {
        for (String parameter : query.split("&", -1)) {
            if (parameter.startsWith("method=")) {
                return !parameter.equals("method=");
            }
        }
        return false;
    }

    private static ApiProblem malformed(String url, String problem) {
        return new ApiProblem(ErrorCode.INVALID, "url " + ApiProblem.shown(url) + ": " + problem, null,
                null);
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
