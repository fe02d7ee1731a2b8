package io.holdfast.delivery.worker;

import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;

/** The processor load of this process. Thread-safe. */
final class CpuLoad {

    private static final double UNKNOWN = -1;
    /** Java measures between two queries, and a short interval has no meaning. */
    private static final long LEAST_NANOS = TimeUnit.MILLISECONDS.toNanos(900);

    private static long askedAtNanos = System.nanoTime() - LEAST_NANOS;
    private static double last = UNKNOWN;

    private CpuLoad() {
    }

    /** The fraction of the available processors that this process used in the last second or so, 0 to 1; negative if Java does not know. */
    static synchronized double ofThisProcess() {
        long now = System.nanoTime();
        if (now - askedAtNanos >= LEAST_NANOS) {
            askedAtNanos = now;
            last = ManagementFactory
                    .getOperatingSystemMXBean() instanceof com.sun.management.OperatingSystemMXBean system
                            ? system.getProcessCpuLoad()
                            : UNKNOWN;
        }
        return last;
    }
}
