package io.holdfast.discovery;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Kratos stores a JSON object under {@code /microservices/NAME/ID}. */
final class KratosLayout implements EtcdLayout {

    private static final JsonMapper JSON = new JsonMapper();
    private static final Pattern GRPC = Pattern.compile("grpcs?://([^/?]+)/?(?:\\?.*)?");

    @Override
    public String prefix(String service) {
        return "/microservices/" + service + "/";
    }

    @Override
    public int leaseSeconds() {
        return 15;
    }

    @Override
    public String encode(String service, String id, List<String> endpoints) {
        ObjectNode instance = JSON.createObjectNode().put("id", id).put("name", service).put("version", "")
                .putNull("metadata");
        endpoints.forEach(instance.putArray("endpoints")::add);
        return instance.toString();
    }

    @Override
    public Optional<ServiceEndpoint> decode(String service, String id, String value) {
        try {
            JsonNode instance = JSON.readTree(value);
            // dtm calls the plain-text endpoint, so that one is known to work.
            return instance.path("name").asText().equals(service)
                    ? instance.path("endpoints").valueStream().flatMap(url -> endpoint(url.asText()).stream())
                            .min(Comparator.comparing(ServiceEndpoint::tls))
                    : Optional.empty();
        } catch (JsonProcessingException e) {
            return Optional.empty();
        }
    }

    private static Optional<ServiceEndpoint> endpoint(String url) {
        Matcher parts = GRPC.matcher(url);
        boolean tls = url.startsWith("grpcs:") || url.contains("isSecure=true");
        return parts.matches()
                ? ServiceEndpoint.parse(parts.group(1))
                        .map(plain -> new ServiceEndpoint(plain.host(), plain.port(), tls, 1))
                : Optional.empty();
    }
}
