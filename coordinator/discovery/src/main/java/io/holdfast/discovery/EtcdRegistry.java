package io.holdfast.discovery;

import io.etcd.jetcd.options.PutOption;
import io.holdfast.config.ConfigException;
import io.holdfast.etcd.EtcdClient;
import io.holdfast.etcd.EtcdException;
import io.holdfast.etcd.Keys;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Instances in etcd. Each is one key, which expires with its lease. */
final class EtcdRegistry implements Registry {

    private static final long NO_LEASE = 0;
    /** Zero padding marks Holdfast's entries, because go-zero's have no metadata and their IDs are numbers. */
    private static final Pattern OWN_ID = Pattern.compile("0\\d{19}");

    private final DiscoveryConfig config;
    private final EtcdLayout layout;
    private final EtcdClient client;
    private long lease = NO_LEASE;

    EtcdRegistry(DiscoveryConfig config, EtcdLayout layout) {
        this.config = config;
        this.layout = layout;
        this.client = new EtcdClient(config.target.toEtcdAddress());
    }

    /** Checks the address and its TLS files without connecting. */
    static void validate(RegistryTarget target) {
        try {
            new EtcdClient(target.toEtcdAddress()).close();
        } catch (IllegalArgumentException e) {
            throw new ConfigException("discovery.target: " + e.getMessage());
        }
    }

    @Override
    public List<ServiceEndpoint> instances(ServiceName service) throws IOException {
        return read(service.name(), id -> true);
    }

    @Override
    public List<ServiceEndpoint> foreignInstances() throws IOException {
        return read(config.target.name(), OWN_ID.asMatchPredicate().negate());
    }

    private List<ServiceEndpoint> read(String service, Predicate<String> ids) throws IOException {
        String prefix = layout.prefix(service);
        try {
            return client.read(Keys.withPrefix(prefix)).entries().stream()
                    .filter(entry -> ids.test(entry.key().substring(prefix.length())))
                    .flatMap(entry -> layout
                            .decode(service, entry.key().substring(prefix.length()), entry.value()).stream())
                    .distinct().toList();
        } catch (EtcdException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public void register() throws IOException {
        try {
            if (isRegistered()) {
                client.call(etcd -> etcd.getLeaseClient().keepAliveOnce(lease));
                return;
            }
            lease = client.call(etcd -> etcd.getLeaseClient().grant(layout.leaseSeconds())).getID();
            String value = layout.encode(config.target.name(), id(), config.endpoints);
            client.call(etcd -> etcd.getKVClient().put(EtcdClient.bytes(key()), EtcdClient.bytes(value),
                    PutOption.builder().withLeaseId(lease).build()));
        } catch (EtcdException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Covers an expired lease, a deleted key and a restored cluster alike. */
    private boolean isRegistered() throws EtcdException {
        return lease != NO_LEASE && !client.read(Keys.exactly(key())).entries().isEmpty();
    }

    private String key() {
        return layout.prefix(config.target.name()) + id();
    }

    private String id() {
        return String.format(Locale.ROOT, "%020d", lease);
    }

    @Override
    public void deregister() throws IOException {
        try {
            if (lease != NO_LEASE) {
                client.call(etcd -> etcd.getKVClient().delete(EtcdClient.bytes(key())));
                lease = NO_LEASE;
            }
        } catch (EtcdException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
