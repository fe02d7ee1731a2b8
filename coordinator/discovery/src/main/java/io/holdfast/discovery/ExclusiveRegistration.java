package io.holdfast.discovery;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps this process in a Nacos cluster, but only while no other coordinator is registered there: clients would spread their transactions over
 * both. Thread-safe.
 */
public final class ExclusiveRegistration implements AutoCloseable {

    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private final NacosRegistry nacos;
    private final Supplier<String> coordinatorId;
    private volatile String otherInstance = "";
    private @Nullable Registration registration;
    /** Stays set if a request fails, so that the removal is retried. Only the registration's thread uses it. */
    private boolean mayBeRegistered;

    /**
     * Does not wait for the registry.
     *
     * @param coordinatorId the same for all nodes that share their transactions
     */
    public ExclusiveRegistration(DiscoveryConfig config, Supplier<String> coordinatorId) {
        this.coordinatorId = coordinatorId;
        nacos = new NacosRegistry(config);
    }

    /** Registers while {@code ready} is true. Returns at once. */
    public synchronized void start(BooleanSupplier ready) {
        registration = new Registration(new Registration.Entry() {
            @Override
            public void register() throws IOException {
                registerIfAlone();
            }

            @Override
            public void deregister() throws IOException {
                nacos.deregister();
            }
        }, ready, INTERVAL);
        registration.start();
    }

    private void registerIfAlone() throws IOException {
        String id = coordinatorId.get();
        List<ServiceEndpoint> others = nacos.foreignInstancesOfCluster(id);
        otherInstance = others.isEmpty() ? "" : others.getFirst().authority();
        if (others.isEmpty()) {
            mayBeRegistered = true;
            nacos.registerAs(id);
            return;
        }
        if (mayBeRegistered) {
            nacos.deregister();
            mayBeRegistered = false;
        }
        throw new IOException("another coordinator is registered in the same cluster, at " + otherInstance
                + ": let it finish its transactions and stop it, or register in another cluster");
    }

    /** The address of another coordinator that was in the cluster at the last check; empty for none. */
    public String otherInstance() {
        return otherInstance;
    }

    /** Leaves the registry, and waits briefly for clients to notice. */
    @Override
    public synchronized void close() {
        if (registration != null) {
            registration.leave();
            registration = null;
        }
        nacos.close();
    }
}
