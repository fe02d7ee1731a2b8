package io.holdfast.delivery.participant;

import io.holdfast.discovery.ServiceEndpoint;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/** Orders the instances of a service by the outcome of recent calls, because a registry lists a dead one until it expires. Thread-safe. */
final class InstanceHealth {

    /** Longer than a lease in the registry, and than the default retry interval. */
    private static final long AVOIDED_NANOS = TimeUnit.SECONDS.toNanos(30);
    /** About as long as an idle connection is kept. */
    private static final long TRUSTED_NANOS = TimeUnit.SECONDS.toNanos(4);
    /** Instances come and go; this limits the memory for former ones. */
    private static final int MAX_REMEMBERED = 16_384;

    private final Map<ServiceEndpoint, Contact> contacts = new ConcurrentHashMap<>();

    private record Contact(boolean responded, long atNanos) {}

    private record Ranked(ServiceEndpoint instance, long avoidedNanos, double draw) {}

    /** Returns a weighted random order, with recently failed instances last. */
    List<ServiceEndpoint> order(List<ServiceEndpoint> instances) {
        return instances.stream()
                .map(one -> new Ranked(one, avoidedNanos(one),
                        ThreadLocalRandom.current().nextExponential() / one.weight()))
                .sorted(Comparator.comparingLong(Ranked::avoidedNanos).thenComparingDouble(Ranked::draw))
                .map(Ranked::instance).toList();
    }

    private long avoidedNanos(ServiceEndpoint instance) {
        Contact last = contacts.get(instance);
        return last == null || last.responded ? 0 : Math.max(0, last.atNanos + AVOIDED_NANOS - System.nanoTime());
    }

    boolean respondedRecently(ServiceEndpoint instance) {
        Contact last = contacts.get(instance);
        return last != null && last.responded && System.nanoTime() - last.atNanos < TRUSTED_NANOS;
    }

    void record(ServiceEndpoint instance, boolean responded) {
        if (contacts.size() >= MAX_REMEMBERED) {
            contacts.clear();
        }
        contacts.put(instance, new Contact(responded, System.nanoTime()));
    }
}
