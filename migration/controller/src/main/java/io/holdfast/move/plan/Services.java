package io.holdfast.move.plan;

import io.holdfast.api.internal.ServiceAddress;
import io.holdfast.move.json.JsonCodec;
import io.holdfast.move.json.Responses;
import io.holdfast.router.engine.EngineException;
import io.holdfast.router.engine.Http;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Collects the services that participant addresses name, and finds those that Holdfast cannot resolve. Not thread-safe. */
public final class Services {

    /** The most addresses that the server checks in one request. */
    private static final int MAX_SERVICES = 1_000;

    record Response(List<Unresolved> unresolved) {}

    record Unresolved(String address, String message) {}

    /** One address for each service. */
    private final Map<String, String> addresses = new TreeMap<>();

    /** Ignores addresses that name no service. */
    public void add(String address) {
        ServiceAddress service = ServiceAddress.tryParse(address);
        if (service != null && addresses.size() < MAX_SERVICES) {
            List<String> clusters = service.parameters("clusters").toList();
            addresses.putIfAbsent(service.target() + (clusters.isEmpty() ? "" : " in " + clusters), address);
        }
    }

    /** Returns the reason for each service without an instance. */
    public Map<String, String> unresolved(Http holdfast) throws EngineException {
        // The server's first lookup may still be connecting to the registry.
        return addresses.isEmpty() || query(holdfast).isEmpty() ? Map.of() : query(holdfast);
    }

    private Map<String, String> query(Http holdfast) throws EngineException {
        List<Unresolved> found = Responses.read(holdfast, holdfast.postJson("/api/v1/migration/addresses",
                JsonCodec.write(Map.of("addresses", addresses.values()))), Response.class).unresolved();
        Map<String, String> reasons = new TreeMap<>();
        addresses.forEach((service, address) -> found.stream().filter(one -> one.address().equals(address))
                .forEach(one -> reasons.put(service, one.message())));
        return reasons;
    }
}
