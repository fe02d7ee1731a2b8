package io.holdfast.router;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.router.internal.AvailabilityCheck;
import io.holdfast.router.internal.etcd.Reading;
import io.holdfast.router.internal.etcd.RulesFromEtcd;
import io.holdfast.router.internal.journal.CurrentRules;
import io.holdfast.router.internal.journal.Database;
import io.holdfast.router.internal.journal.RulesRow;
import io.holdfast.router.internal.journal.RulesTable;
import io.holdfast.router.journal.JournalException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Processes that read and enter rules at the same time. */
class RulesIT {

    private static final AvailabilityCheck AVAILABLE = new AvailabilityCheck(List.of("old", "new"),
            name -> Optional.empty());
    private static final String SERVICE = "order-service";
    private static final String ALL = "{\"rules\": [{\"upstream\": \"new\", \"weight\": 100}]}";
    private static final String HALF = ALL.replace("100", "50");

    private final AtomicReference<Runnable> beforeEach = new AtomicReference<>(() -> {
    });
    private HikariDataSource pool;
    private Database database;
    private Database slow;
    private RulesTable table;
    private RulesTable slowTable;

    @BeforeEach
    void open() throws Exception {
        pool = Journals.POSTGRESQL.fresh();
        database = new Database(pool);
        slow = new Database(Journals.before(pool, () -> beforeEach.get().run()));
        table = new RulesTable(database, SERVICE);
        slowTable = new RulesTable(slow, SERVICE);
    }

    @AfterEach
    void close() {
        slow.close();
        database.close();
        pool.close();
    }

    /** A process is slow with a change that another one has entered, and that was taken back since. */
    @Test
    void aLateProcessDoesNotUndoTheWayBack() throws Exception {
        RulesFromEtcd late = new RulesFromEtcd(new RulesTable(slow, SERVICE), AVAILABLE);
        late.synchronize(() -> new Reading("7", 10, 10, HALF));
        AtomicInteger connections = new AtomicInteger();
        beforeEach.set(() -> {
            if (connections.incrementAndGet() == 2) {
                assertThat(
                        Journals.enterUntyped(database, SERVICE, 1, ALL, null, "7:11", "etcd", "the key was changed"))
                        .isTrue();
                assertThat(Journals.enterUntyped(database, SERVICE, 2, "{}", null, null, "ann", "back")).isTrue();
            }
        });

        late.synchronize(() -> new Reading("7", 11, 11, ALL));
        assertThat(table.latest()).extracting(RulesRow::revision, RulesRow::document).containsExactly(3L, "{}");
    }

    @Test
    void whileAServiceMovesToAnotherEtcdBothCount() throws Exception {
        RulesFromEtcd before = new RulesFromEtcd(new RulesTable(database, SERVICE), AVAILABLE);
        RulesFromEtcd after = new RulesFromEtcd(new RulesTable(database, SERVICE), AVAILABLE);
        before.synchronize(() -> new Reading("7", 10, 10, HALF));
        after.synchronize(() -> new Reading("8", 3, 3, HALF));
        for (int i = 0; i < 3; i++) {
            before.synchronize(() -> new Reading("7", 10, 10, HALF));
            after.synchronize(() -> new Reading("8", 3, 3, HALF));
        }
        assertThat(table.latest().revision()).as("the new one is noted once").isEqualTo(2);

        after.synchronize(() -> new Reading("8", 4, 4, ALL));
        before.synchronize(() -> new Reading("7", 10, 10, HALF));
        assertThat(table.latest()).extracting(RulesRow::revision, RulesRow::document).containsExactly(3L, ALL);
    }

    @Test
    @Tag("extended")
    void requestsDoNotWaitInARowForRulesThatCannotBeRead() throws Exception {
        CurrentRules rules = new CurrentRules(slowTable, Set.of("old", "new"));
        CountDownLatch isBack = new CountDownLatch(1);
        beforeEach.set(() -> {
            try {
                isBack.await();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        });
        ExecutorService requests = Executors.newCachedThreadPool();
        long began = System.nanoTime();
        List<Future<?>> all = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            all.add(requests.submit(() -> {
                try {
                    rules.readAfter(0);
                } catch (JournalException e) {
                    return true;
                }
                return false;
            }));
        }
        for (Future<?> one : all) {
            assertThat(one.get()).isEqualTo(true);
        }
        assertThat(Duration.ofNanos(System.nanoTime() - began)).isLessThan(Duration.ofSeconds(8));
        isBack.countDown();
        requests.shutdown();
    }
}
