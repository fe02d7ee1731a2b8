package io.holdfast.router.internal.etcd;

import io.holdfast.etcd.EtcdAddress;
import io.holdfast.etcd.EtcdClient;
import io.holdfast.etcd.EtcdException;
import io.holdfast.etcd.Keys;
import io.holdfast.etcd.Snapshot;
import java.io.IOException;

/** The etcd key that holds the rules of a service. This is the only class of the router that needs the optional {@code holdfast-etcd}. */
public final class RulesKey implements RulesSource, AutoCloseable {

    private final EtcdClient client;
    private final Keys key;

    /** @throws IllegalArgumentException if the address or one of its TLS files is invalid */
    public RulesKey(String address, String service) {
        key = Keys.exactly(nameOf(service));
        EtcdAddress parsed = EtcdAddress.parse(address, System::getenv);
        if (!parsed.path().isEmpty()) {
            throw new IllegalArgumentException(
                    "invalid etcd address: a path is not allowed, because the key is always " + key.name());
        }
        client = new EtcdClient(parsed);
    }

    /** Returns the name of a service's key. */
    public static String nameOf(String service) {
        return "/router/rules/" + service;
    }

    /** Calls the listener whenever the key may have changed, until this object is closed. */
    void watch(Runnable listener) {
        client.follow(key, snapshot -> listener.run(), failure -> listener.run());
    }

    @Override
    public Reading read() throws IOException {
        try {
            Snapshot snapshot = client.read(key);
            if (snapshot.entries().isEmpty()) {
                return new Reading(snapshot.cluster(), snapshot.revision(), 0, null);
            }
            Snapshot.Entry entry = snapshot.entries().get(0);
            return new Reading(snapshot.cluster(), snapshot.revision(), entry.modRevision(), entry.value());
        } catch (EtcdException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Replaces the value, unless the key has changed since it was read. */
    public void replace(Reading read, String document) throws IOException {
        try {
            client.putIfUnchanged(key.name(), read.changed(), document);
        } catch (EtcdException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
