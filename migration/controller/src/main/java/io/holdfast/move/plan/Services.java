package io.holdfast.move.plan;

import io.holdfast.api.internal.ServiceAddress;
import io.holdfast.migration.dtm.MigrationApi;
import io.holdfast.router.engine.EngineException;
import io.holdfast.router.internal.dtm.Http;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Collects the services that participant addresses name, and finds those that Holdfast cannot resolve. Not thread-safe. */
public final class Services {

    /** One address for each service. */
    private final Map<String, String> addresses = new TreeMap<>();

    /** Ignores addresses that name no service. */
    public void add(String address) {
        ServiceAddress service = ServiceAddress.tryParse(address);
        if (service != null && addresses.size() < MigrationApi.MAX_ADDRESSES) {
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
        List<MigrationApi.Rejection> found = new MigrationApi(holdfast).unresolvedAddresses(addresses.values());
        Map<String, String> reasons = new TreeMap<>();
        addresses.forEach((service, address) -> found.stream().filter(one -> one.address().equals(address))
                .forEach(one -> reasons.put(service, one.message())));
        return reasons;
    }
}
