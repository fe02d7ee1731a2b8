package io.holdfast.etcd;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The address of an etcd cluster: {@code etcd[s]://[USER:PASSWORD@]HOST:PORT,...[/PATH][?ca=FILE&cert=FILE&key=FILE]}. Neither
 * {@link #toString} nor an error message contains credentials. Parsing loads no jetcd class.
 *
 * @param endpoints each as {@code HOST:PORT}
 * @param path      the text after the endpoints, without its leading slash; the caller defines its meaning
 * @param tls       null for plaintext
 */
public record EtcdAddress(List<String> endpoints, String path, @Nullable Credentials credentials, @Nullable Tls tls) {

    private static final String USER_VARIABLE = "HOLDFAST_ETCD_USER";
    private static final String PASSWORD_VARIABLE = "HOLDFAST_ETCD_PASSWORD";
    /** The credentials extend to the last {@code @}, so that no part of a password is mistaken for a host. */
    private static final Pattern ADDRESS = Pattern.compile(
            "etcd(?<tls>s)?://(?:(?<credentials>.*)@)?(?<hosts>[^/?]*)/?(?<path>[^?]*)(?:\\?(?<query>.*))?");
    private static final Pattern ENDPOINT = Pattern.compile("([\\w.-]+|\\[[\\p{XDigit}:.]+])(?::(\\d{1,5}))?");
    private static final int DEFAULT_PORT = 2379;
    private static final int MAX_PORT = 65_535;

    /** An etcd user. */
    public record Credentials(String user, String password) {

        @Override
        public String toString() {
            return "(hidden)";
        }
    }

    /**
     * PEM files.
     *
     * @param ca   null for the JVM's trust store
     * @param cert the client certificate; null for none
     * @param key  its private key
     */
    public record Tls(@Nullable Path ca, @Nullable Path cert, @Nullable Path key) {}

    public EtcdAddress {
        if (endpoints.isEmpty()) {
            throw invalid("it has no endpoint");
        }
        endpoints = List.copyOf(endpoints);
    }

    /**
     * Parses an address. Credentials that it omits come from {@code HOLDFAST_ETCD_USER} and {@code HOLDFAST_ETCD_PASSWORD}.
     *
     * @throws IllegalArgumentException if it is invalid
     */
    public static EtcdAddress parse(String text, Function<String, @Nullable String> environment) {
        Matcher parts = ADDRESS.matcher(text.strip());
        if (!parts.matches()) {
            throw invalid("it does not start with etcd:// or etcds://");
        }
        String query = Objects.requireNonNullElse(parts.group("query"), "");
        boolean isTls = parts.group("tls") != null;
        if (!isTls && !query.isEmpty()) {
            throw invalid("parameters require etcds://");
        }
        return new EtcdAddress(Arrays.stream(parts.group("hosts").split(",")).map(EtcdAddress::endpoint).toList(),
                parts.group("path"), credentials(parts.group("credentials"), environment), isTls ? tls(query) : null);
    }

    private static String endpoint(String text) {
        Matcher parts = ENDPOINT.matcher(text.strip());
        if (parts.matches()) {
            int port = parts.group(2) == null ? DEFAULT_PORT : Integer.parseInt(parts.group(2));
            if (port > 0 && port <= MAX_PORT) {
                return parts.group(1) + ":" + port;
            }
        }
        throw invalid("an endpoint is not HOST:PORT");
    }

    private static @Nullable Credentials credentials(@Nullable String text,
            Function<String, @Nullable String> environment) {
        String[] parts = text == null ? new String[0] : text.split(":", 2);
        String user = parts.length > 0 ? decode(parts[0]) : environment.apply(USER_VARIABLE);
        String password = parts.length > 1 ? decode(parts[1]) : environment.apply(PASSWORD_VARIABLE);
        if (user == null || user.isEmpty()) {
            if (password == null || password.isEmpty()) {
                return null;
            }
            throw invalid("the user is missing from both the address and " + USER_VARIABLE);
        }
        if (password == null || password.isEmpty()) {
            throw invalid("the password is missing from both the address and " + PASSWORD_VARIABLE);
        }
        return new Credentials(user, password);
    }

    private static Tls tls(String query) {
        Map<String, Path> files = new HashMap<>();
        for (String parameter : query.isEmpty() ? new String[0] : query.split("&")) {
            String[] pair = parameter.split("=", 2);
            if (!parameter.matches("(ca|cert|key)=.+") || files.put(pair[0], Path.of(decode(pair[1]))) != null) {
                throw invalid("a parameter is unknown, empty or repeated");
            }
        }
        if (files.containsKey("cert") != files.containsKey("key")) {
            throw invalid("a client certificate needs both cert and key");
        }
        return new Tls(files.get("ca"), files.get("cert"), files.get("key"));
    }

    private static String decode(String text) {
        try {
            return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            // The cause quotes its input.
            throw invalid("a literal % must be written as %25");
        }
    }

    private static IllegalArgumentException invalid(String problem) {
        return new IllegalArgumentException("invalid etcd address: " + problem
                + "; allowed: etcd[s]://[USER:PASSWORD@]HOST:PORT[,HOST:PORT...][?ca=FILE&cert=FILE&key=FILE]");
    }

    /** Returns the scheme and the endpoints, which are safe to print. */
    @Override
    public String toString() {
        return (tls == null ? "etcd://" : "etcds://") + String.join(",", endpoints);
    }
}
