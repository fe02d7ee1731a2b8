package io.holdfast.proxy;

import io.holdfast.migration.GidRules;
import io.holdfast.migration.Migration;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the gid rules of the new engines current while the proxy runs, because traffic can also shift through etcd or a forced command. */
final class GidRulesCopier implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(GidRulesCopier.class);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(5);
    private static final Duration INTERVAL = Duration.ofMinutes(1);

    private final Thread thread;

    GidRulesCopier(Migration migration) {
        thread = Thread.ofVirtual().name("gid-rules").unstarted(() -> run(migration));
    }

    void start() {
        thread.start();
    }

    private static void run(Migration migration) {
        boolean hasWarned = false;
        try {
            while (true) {
                List<String> problems = copy(migration);
                if (!hasWarned) {
                    problems.forEach(LOG::warn);
                }
                hasWarned = !problems.isEmpty();
                Thread.sleep(problems.isEmpty() ? INTERVAL : RETRY_INTERVAL);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static List<String> copy(Migration migration) {
        try {
            return GidRules.copy(migration);
        } catch (RuntimeException e) {
            return List.of("cannot copy the gid rules: " + e.getMessage());
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
