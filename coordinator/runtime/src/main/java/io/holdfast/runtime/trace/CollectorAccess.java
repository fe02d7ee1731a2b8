package io.holdfast.runtime.trace;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.opentelemetry.sdk.autoconfigure.spi.ConfigProperties;
import io.opentelemetry.sdk.autoconfigure.spi.ConfigurationException;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URL;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.util.Base64;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/** Checks the variables that can hold the collector's credential before the exporter sees them, because its errors quote them. */
final class CollectorAccess {

    private static final String PROTOCOL = "http/protobuf";

    private CollectorAccess() {
    }

    /**
     * Returns the properties to override. A user and password move from the endpoint into a header.
     *
     * @throws IllegalArgumentException if a variable is invalid; the message has its name, but no credential
     */
    static Map<String, String> properties(ConfigProperties config) {
        String protocol = config.getString(inForce(config, "protocol"), PROTOCOL);
        if (!protocol.equals(PROTOCOL)) {
            throw new IllegalArgumentException("the OTLP protocol is " + protocol + "; allowed: " + PROTOCOL);
        }
        Map<String, String> properties = new HashMap<>(Map.of("otel.exporter.otlp.protocol", PROTOCOL));
        String endpointKey = inForce(config, "endpoint");
        String headersKey = inForce(config, "headers");
        URL endpoint = endpoint(config, endpointKey);
        boolean hasAuthorization = headers(config, headersKey).keySet().stream()
                .anyMatch("Authorization"::equalsIgnoreCase);
        String user = endpoint.getUserInfo();
        properties.put(endpointKey, endpoint.toString().replace(user + "@", ""));
        if (user != null && !hasAuthorization) {
            String pair = URLDecoder.decode(user.replace("+", "%2B"), UTF_8) + (user.contains(":") ? "" : ":");
            properties.put(headersKey, config.getString(headersKey, "") + ",Authorization="
                    + URLEncoder.encode("Basic " + Base64.getEncoder().encodeToString(pair.getBytes(UTF_8)), UTF_8));
        }
        return properties;
    }

    private static String inForce(ConfigProperties config, String name) {
        String ofTraces = "otel.exporter.otlp.traces." + name;
        return config.getString(ofTraces) == null ? "otel.exporter.otlp." + name : ofTraces;
    }

    private static URL endpoint(ConfigProperties config, String key) {
        try {
            URL url = URI.create(config.getString(key, "").strip()).toURL();
            if (url.getProtocol().matches("https?") && !url.getHost().isEmpty() && url.getQuery() == null
                    && url.getRef() == null) {
                return url;
            }
        } catch (IllegalArgumentException | MalformedURLException e) {
            // Reported below, without the value.
        }
        throw invalid(key, "http[s]://[USER:PASSWORD@]HOST[:PORT][/PATH], with percent-encoded credentials");
    }

    private static Map<String, String> headers(ConfigProperties config, String key) {
        try {
            Map<String, String> headers = config.getMap(key);
            headers.forEach((name, value) -> HttpRequest.newBuilder().header(name, URLDecoder.decode(value, UTF_8)));
            return headers;
        } catch (IllegalArgumentException | ConfigurationException e) {
            throw invalid(key, "NAME=VALUE pairs separated by commas, with percent-encoded values and no line breaks");
        }
    }

    private static IllegalArgumentException invalid(String key, String allowed) {
        return new IllegalArgumentException(
                key.toUpperCase(Locale.ROOT).replace('.', '_') + " is malformed; allowed: " + allowed);
    }
}
