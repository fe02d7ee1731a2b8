package io.holdfast.discovery;

import static io.holdfast.discovery.Conditions.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class RegistryOutageTest {

    private static final Duration INTERVAL = Duration.ofMillis(2);
    private static final ServiceName STOCK = new ServiceName("stock", "", List.of());
    private static final List<ServiceEndpoint> ONE = List.of(new ServiceEndpoint("127.0.0.1", 1, false, 1));

    private final MemoryRegistry registry = new MemoryRegistry();

    @Test
    void lastKnownInstancesOutlastAnOutageAndAnEmptyRestart() {
        try (InstanceCache cache = new InstanceCache(registry, INTERVAL, Duration.ofHours(1))) {
            registry.entries = ONE;
            assertThat(cache.instances(STOCK).join()).isEqualTo(ONE);
            registry.down = true;
            awaitRequests();
            assertThat(cache.instances(STOCK)).isCompletedWithValue(ONE);
            registry.entries = List.of();
            registry.down = false;
            awaitRequests();
            assertThat(cache.instances(STOCK)).isCompletedWithValue(ONE);
        }
    }

    @Test
    void unknownServiceFailsDuringAnOutageAndThenFollowsTheRegistry() {
        try (InstanceCache cache = new InstanceCache(registry, INTERVAL, Duration.ZERO)) {
            registry.down = true;
            assertThatThrownBy(cache.instances(STOCK)::join).hasRootCauseMessage("down");
            registry.entries = ONE;
            registry.down = false;
            awaitRequests();
            assertThat(cache.instances(STOCK)).isCompletedWithValue(ONE);
            registry.entries = List.of();
            awaitRequests();
            assertThat(cache.instances(STOCK)).isCompletedWithValue(List.of());
        }
    }

    @Test
    void registrationFollowsReadinessAndIsRetried() {
        AtomicBoolean ready = new AtomicBoolean();
        AtomicInteger rounds = new AtomicInteger();
        Registration registration = new Registration(registry, new NameWatch(Duration.ZERO, InstantSource.system()),
                () -> rounds.incrementAndGet() > 0 && ready.get(),
                INTERVAL);
        registry.down = true;
        registration.start();
        await("readiness checks", () -> rounds.get() > 3);
        assertThat(registry.requests).hasValue(0);
        ready.set(true);
        awaitRequests();
        assertThat(registration.whenRegistered()).isNotDone();
        registry.down = false;
        await("registration", () -> registration.whenRegistered().isDone());
        assertThat(registry.entries).isEqualTo(ONE);
        ready.set(false);
        await("withdrawal", () -> registry.entries.isEmpty());
        ready.set(true);
        await("second registration", () -> registry.entries.equals(ONE));
        registration.leave();
        assertThat(registry.entries).isEmpty();
    }

    @Test
    void nameStaysSharedWhileClientsMayCacheTheRemovedEntry() {
        Instant[] now = {Instant.EPOCH};
        NameWatch name = new NameWatch(Duration.ofSeconds(40), () -> now[0]);
        assertThat(name.use()).isEqualTo(NameUse.UNKNOWN);
        name.update(ONE);
        name.update(List.of());
        assertThat(name.use()).isEqualTo(NameUse.SHARED);

        now[0] = now[0].plusSeconds(40);
        name.update(List.of());
        assertThat(name.use()).isEqualTo(NameUse.EXCLUSIVE);
    }

    private void awaitRequests() {
        int before = registry.requests.get();
        await("requests", () -> registry.requests.get() > before + 2);
    }

    private static final class MemoryRegistry implements Registry {
        final AtomicInteger requests = new AtomicInteger();
        volatile List<ServiceEndpoint> entries = List.of();
        volatile boolean down;

        private void request() throws IOException {
            requests.incrementAndGet();
            if (down) {
                throw new IOException("down");
            }
        }

        @Override
        public List<ServiceEndpoint> instances(ServiceName service) throws IOException {
            request();
            return entries;
        }

        @Override
        public List<ServiceEndpoint> foreignInstances() {
            return List.of();
        }

        @Override
        public void register() throws IOException {
            request();
            entries = ONE;
        }

        @Override
        public void deregister() throws IOException {
            request();
            entries = List.of();
        }

        @Override
        public void close() {
            down = true;
        }
    }
}
