package io.holdfast.bench;

import io.holdfast.bench.child.ChildMain;
import io.holdfast.bench.orders.OrderJvm;
import io.holdfast.bench.process.ChildJvm;
import io.holdfast.bench.process.Progress;
import io.holdfast.bench.process.ServerJvm;
import io.holdfast.bench.process.Workplace;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The settings and tools of a benchmark.
 *
 * @param workplace    the directory for files and processes
 * @param serverMain   the class that supports {@code server --data DIR --port P --config FILE}
 * @param seconds      duration of the measurement, for floor and Holdfast each
 * @param transactions the number of open transactions, for benchmarks that measure them instead of a rate
 * @param archived     finished transactions to create first, for benchmarks that need a full archive
 * @param peer         another server with dtm's HTTP interface, to measure beside Holdfast; null for none
 * @param progress     receives progress messages
 */
record Run(Workplace workplace, String serverMain, int seconds, int transactions, int archived,
        @Nullable InetSocketAddress peer, Progress progress) {

    private static final int WARM_UP_MILLIS = 8_000;

    /** The shortest warm-up of floor and Holdfast each. */
    int warmUpMillis() {
        return Math.min(WARM_UP_MILLIS, seconds * 1_000 / 2);
    }

    ChildJvm child(String role, String... arguments) throws IOException {
        List<String> all = new ArrayList<>(List.of(role));
        all.addAll(List.of(arguments));
        return ChildJvm.start(workplace, ChildMain.class.getName(), all, progress);
    }

    OrderJvm orderApplication() throws IOException {
        return new OrderJvm(
                ChildJvm.startApplication(workplace, ChildMain.class.getName(), List.of(ChildMain.ORDERS), progress));
    }

    /** Starts a server without waiting for it. */
    ServerJvm server(Path data, String... config) throws IOException {
        return ServerJvm.start(workplace, new ServerJvm.Start(serverMain, data, List.of(config)));
    }
}
