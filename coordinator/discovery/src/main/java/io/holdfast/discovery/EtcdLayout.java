package io.holdfast.discovery;

import java.util.List;
import java.util.Optional;

/** How a framework stores instances in etcd. */
sealed interface EtcdLayout permits GoZeroLayout, KratosLayout {

    /** Returns the start of the keys of a service. The ID of an instance completes a key. */
    String prefix(String service);

    int leaseSeconds();

    String encode(String service, String id, List<String> endpoints);

    /** Returns nothing if the entry is malformed, belongs to another service or has no gRPC endpoint. */
    Optional<ServiceEndpoint> decode(String service, String id, String value);
}
