package io.holdfast.admission.address;

import io.holdfast.engine.operations.ApiProblem;
import io.holdfast.engine.operations.ParsedUrl;
import io.holdfast.engine.operations.ParsedUrl.Protocol;
import java.net.InetAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ConcurrentHashMap;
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
public record ParticipantUrl(Protocol protocol, boolean tls, String host, @Nullable InetAddress literal, int port,
        String path,
        String query) {

    /** The same URLs return at every branch and every call; so many are remembered at most. */
    private static final int MAX_REMEMBERED = 4_096;
    private static final ConcurrentHashMap<String, ParticipantUrl> REMEMBERED = new ConcurrentHashMap<>();

    public static ParticipantUrl parse(String text) throws AddressRejected {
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
        ParsedUrl url;
        try {
            url = ParsedUrl.parse(text);
        } catch (ApiProblem e) {
            throw new AddressRejected(e.code(), e.said());
        }
        InetAddress literal = IpLiteral.of(url.host());
        return new ParticipantUrl(url.protocol(), url.tls(), literal == null ? url.host() : literal.getHostAddress(),
                literal, url.port(), url.path(), url.query());
    }

    /** Whether it names a method of gRPC. */
    public boolean grpc() {
        return protocol == Protocol.GRPC;
    }

    /** The first value of a parameter of the query; empty if there is none. */
    public String parameter(String name) {
        for (String parameter : query.split("&", -1)) {
            if (parameter.startsWith(name + "=")) {
                return URLDecoder.decode(parameter.substring(name.length() + 1), StandardCharsets.UTF_8);
            }
        }
        return "";
    }

    /** Host and port as the header names them. The usual port is left out, because some servers recognise their host only without it. */
    public String authority() {
        String name = host.indexOf(':') < 0 ? host : '[' + host + ']';
        return port == (tls ? 443 : 80) ? name : name + ':' + port;
    }
}
