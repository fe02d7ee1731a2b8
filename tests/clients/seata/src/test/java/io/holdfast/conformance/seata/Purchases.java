package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Continuous TCC transactions with two actions. Every fourth rolls back. */
final class Purchases implements AutoCloseable {

    /** A purchase whose launcher has given up ends only by its timeout of 60 seconds. */
    private static final Duration SETTLING = Duration.ofSeconds(120);
    private static final Set<String> CONFIRMED = Set.of("try stock", "try payment", "confirm stock", "confirm payment");

    private final Set<Order> committed = ConcurrentHashMap.newKeySet();
    private final Set<Order> aborted = ConcurrentHashMap.newKeySet();
    /** These may have committed. */
    private final Set<Order> failed = ConcurrentHashMap.newKeySet();
    private final ExecutorService thread = Executors.newVirtualThreadPerTaskExecutor();
    private volatile boolean isStopped;

    Purchases(Application application, Database database) {
        thread.execute(() -> {
            for (int i = 0; !isStopped; i++) {
                buy(application, database.newOrder(), i % 4 == 3);
            }
        });
    }

    private void buy(Application application, Order order, boolean aborts) {
        try {
            application.transactional(order.action("stock"), aborts ? Step.THROW : order.action("payment"));
            committed.add(order);
        } catch (ClientException e) {
            (aborts ? aborted : failed).add(order);
        }
    }

    void awaitCommits(int more) {
        int target = committed.size() + more;
        eventually(SETTLING, () -> assertThat(committed).hasSizeGreaterThanOrEqualTo(target));
    }

    void stop() {
        isStopped = true;
        thread.close();
    }

    /** The actions have no fence, so a repeated call repeats its effect. */
    void assertConsistent() {
        for (Order order : committed) {
            eventually(SETTLING, () -> assertThat(order.effects()).hasSameElementsAs(CONFIRMED));
        }
        for (Order order : aborted) {
            eventually(SETTLING, () -> assertCancelled(order.effects()));
        }
        for (Order order : failed) {
            eventually(SETTLING, () -> assertThat(order.effects()).satisfiesAnyOf(
                    effects -> assertThat(Set.copyOf(effects)).isEqualTo(CONFIRMED), Purchases::assertCancelled));
        }
    }

    private static void assertCancelled(List<? extends String> effects) {
        assertThat(effects).noneMatch(effect -> effect.startsWith("confirm"))
                .allMatch(effect -> effects.contains(effect.replace("try", "cancel")));
    }

    @Override
    public void close() {
        stop();
    }
}
