package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/** Continuous AT transfers between two databases. Each writer has its own accounts, and rolls back every fourth transfer. */
final class Transfers implements AutoCloseable {

    /** The failures of a request that was lost with its node, or that meets the locks of one. Client 1.4 dereferences the missing response. */
    private static final String LOST_REQUEST = "(?is).*(timeout|timed out|channel|connect|LockKeyConflict|response\" is null).*";
    /** A transfer whose launcher has given up ends only by its timeout of 60 seconds. */
    private static final Duration SETTLING = Duration.ofSeconds(120);

    private record Writer(Account payer, Account payee, AtomicInteger committed, List<String> failures) {}

    private final List<Writer> writers = new ArrayList<>();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Application application;
    private volatile boolean isStopped;

    Transfers(Application application, Dialect dialect, int count) throws Exception {
        this.application = application;
        for (int i = 0; i < count; i++) {
            writers.add(new Writer(dialect.database("orders").newAccount(), dialect.database("billing").newAccount(),
                    new AtomicInteger(), new CopyOnWriteArrayList<>()));
        }
        writers.forEach(writer -> threads.execute(() -> run(writer)));
    }

    private void run(Writer writer) {
        for (int i = 0; !isStopped; i++) {
            try {
                if (i % 4 == 3) {
                    application.transactional(writer.payer.add(-1_000_000), Step.THROW);
                } else {
                    application.transactional(writer.payer.add(-1), writer.payee.add(1));
                    writer.committed.incrementAndGet();
                }
            } catch (ClientException e) {
                if (i % 4 != 3) {
                    writer.failures.add(e.toString());
                }
            }
        }
    }

    private int commits() {
        return writers.stream().mapToInt(writer -> writer.committed.get()).sum();
    }

    void awaitCommits(int more) {
        int target = commits() + more;
        eventually(SETTLING, () -> assertThat(commits()).isGreaterThanOrEqualTo(target));
    }

    void stop() {
        isStopped = true;
        threads.close();
    }

    /** A transfer that has thrown may have committed. */
    void assertConsistent() {
        for (Writer writer : writers) {
            assertThat(writer.failures).allMatch(failure -> failure.matches(LOST_REQUEST));
            eventually(SETTLING, () -> {
                int received = application.lockedBalance(writer.payee) - 100;
                assertThat(application.lockedBalance(writer.payer)).isEqualTo(100 - received);
                assertThat(received).isBetween(writer.committed.get(), writer.committed.get() + writer.failures.size());
            });
        }
    }

    @Override
    public void close() {
        stop();
    }
}
