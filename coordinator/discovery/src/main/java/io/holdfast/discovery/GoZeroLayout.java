package io.holdfast.discovery;

import java.util.List;
import java.util.Optional;

/** go-zero stores {@code HOST:PORT} under {@code KEY/ID}. */
final class GoZeroLayout implements EtcdLayout {

    @Override
    public String prefix(String service) {
        return service + "/";
    }

    @Override
    public int leaseSeconds() {
        return 10;
    }

    @Override
    public String encode(String service, String id, List<String> endpoints) {
        return endpoints.getFirst();
    }

    @Override
    public Optional<ServiceEndpoint> decode(String service, String id, String value) {
        return id.contains("/") ? Optional.empty() : ServiceEndpoint.parse(value);
    }
}
