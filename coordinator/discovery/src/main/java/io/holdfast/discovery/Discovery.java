package io.holdfast.discovery;

import io.holdfast.api.internal.ServiceAddress;
import io.holdfast.api.internal.ServiceAddress.Kind;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Resolves service addresses and registers this process. It contacts only the configured registry. Without one, it loads no registry client,
 * starts no thread, and resolves only {@code direct://} and {@code dns://}. Thread-safe.
 */
public final class Discovery implements AutoCloseable {

    private static final Duration INTERVAL = Duration.ofSeconds(1);
    /** Twice the longest lease of the supported frameworks. */
    private static final Duration RECOVERY = Duration.ofSeconds(30);
    /** Spring Cloud's load balancer caches instances for 35 seconds, whereas clients of etcd watch it. */
    private static final Duration NACOS_CLIENT_CACHE = Duration.ofSeconds(40);
    private static final Duration ETCD_CLIENT_CACHE = Duration.ofSeconds(3);
    /** As in gRPC's own DNS resolver. */
    private static final int DEFAULT_DNS_PORT = 443;

    private final @Nullable Connected connected;
    private final NameWatch name;
    private @Nullable Registration registration;

    private record Connected(DiscoveryConfig config, Registry registry, InstanceCache cache) {}

    /** Does not wait for the registry. {@code config} is null for none. */
    public Discovery(@Nullable DiscoveryConfig config) {
        name = new NameWatch(
                config != null && config.driver == Driver.SPRING_CLOUD ? NACOS_CLIENT_CACHE : ETCD_CLIENT_CACHE,
                InstantSource.system());
        if (config == null) {
            connected = null;
        } else {
            Registry registry = open(config);
            connected = new Connected(config, registry, new InstanceCache(registry, INTERVAL, RECOVERY));
        }
    }

    private static Registry open(DiscoveryConfig config) {
        return switch (config.driver) {
            case GO_ZERO -> new EtcdRegistry(config, new GoZeroLayout());
            case KRATOS -> new EtcdRegistry(config, new KratosLayout());
            case SPRING_CLOUD -> new NacosRegistry(config);
        };
    }

    /** Whether the configured driver resolves this kind of address. */
    public boolean hasDriverFor(Kind kind) {
        return connected != null && connected.config.driver.addresses == kind;
    }

    /**
     * Returns the known instances, possibly none, without blocking. The future fails if the registry is unavailable and no instance is known.
     *
     * @throws IllegalArgumentException if the address cannot be resolved with this configuration
     */
    public CompletableFuture<List<ServiceEndpoint>> instances(ServiceAddress address) {
        return switch (address.kind()) {
            case DIRECT -> listed(address, ServiceEndpoint.parseAll(address.service(), 0));
            case DNS -> listed(address, ServiceEndpoint.parse(address.service(), DEFAULT_DNS_PORT).map(List::of));
            case GO_ZERO, KRATOS, SPRING_CLOUD -> registered(address);
        };
    }

    private static CompletableFuture<List<ServiceEndpoint>> listed(ServiceAddress address,
            Optional<List<ServiceEndpoint>> hosts) {
        if (hosts.isEmpty() || !address.registry().isEmpty()) {
            throw new IllegalArgumentException("it must have the form " + address.kind().syntax());
        }
        return CompletableFuture.completedFuture(hosts.get());
    }

    private CompletableFuture<List<ServiceEndpoint>> registered(ServiceAddress address) {
        Driver needed = Driver.of(address.kind());
        if (connected == null || connected.config.driver != needed) {
            throw new IllegalArgumentException(
                    "it requires discovery.driver " + needed.label + " on servers and workers, but "
                            + (connected == null ? "no driver" : connected.config.driver.label) + " is configured");
        }
        RegistryTarget target = connected.config.target;
        if (!address.registry().isEmpty()
                && ServiceEndpoint.parseAll(address.registry(), needed.defaultPort()).filter(target::includes)
                        .isEmpty()) {
            throw new IllegalArgumentException("the registry " + address.registry() + " is not configured; allowed: "
                    + target.authority() + " and the aliases in discovery.target");
        }
        return connected.cache.instances(ServiceName.of(address));
    }

    /** Keeps the configured endpoint, if any, registered while {@code ready} is true. Returns at once. */
    public synchronized void register(BooleanSupplier ready) {
        if (connected != null && registration == null && !connected.config.endpoints.isEmpty()) {
            registration = new Registration(connected.registry, name, ready, INTERVAL);
            registration.start();
        }
    }

    /** Completes when {@link #register} has first written its entry, or at once if there is nothing to register. */
    public synchronized CompletableFuture<Void> whenRegistered() {
        return registration == null ? CompletableFuture.completedFuture(null) : registration.whenRegistered();
    }

    /** Returns who else uses the registered name, without blocking. It is known once {@link #whenRegistered} completes. */
    public NameUse nameUse() {
        return connected == null || connected.config.endpoints.isEmpty() ? NameUse.EXCLUSIVE : name.use();
    }

    /** Leaves the registry and waits briefly for clients to notice. Call it before a drain; addresses are still resolved afterwards. */
    public synchronized void deregister() {
        if (registration != null) {
            registration.leave();
            registration = null;
        }
    }

    @Override
    public void close() {
        deregister();
        if (connected != null) {
            connected.cache.close();
            connected.registry.close();
        }
    }
}
