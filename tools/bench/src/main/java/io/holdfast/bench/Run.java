package io.holdfast.bench;

import io.holdfast.bench.child.ChildMain;
import io.holdfast.bench.measure.Conditions;
import io.holdfast.bench.measure.Rounds;
import io.holdfast.bench.orders.OrderJvm;
import io.holdfast.bench.process.ChildJvm;
import io.holdfast.bench.process.Jvms;
import io.holdfast.bench.process.Progress;
import io.holdfast.components.HoldfastServer;
import io.holdfast.components.WorkDirectory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The settings and resources of one benchmark.
 *
 * @param directory    holds its files, and ends its processes afterwards
 * @param serverMain   the class that implements {@code holdfast server}
 * @param seconds      duration of the measurement, for the baseline and Holdfast each
 * @param transactions the number of stored transactions, for benchmarks that depend on it
 * @param peer         another server with dtm's HTTP API, to measure beside Holdfast; null for none
 */
record Run(WorkDirectory directory, String serverMain, int seconds, int transactions, @Nullable InetSocketAddress peer,
        Progress progress) {

    private static final int WARM_UP_MILLIS = 8_000;

    /** The shortest warm-up of the baseline and Holdfast each. */
    int warmUpMillis() {
        return Math.min(WARM_UP_MILLIS, seconds * 1_000 / 2);
    }

    Rounds.Plan plan(int callers) {
        return new Rounds.Plan(callers, seconds, warmUpMillis());
    }

    Conditions conditions() throws IOException {
        return Conditions.begin(directory.directory());
    }

    /** Creates the data directory of a server or an engine, and returns its path. */
    String newData(String name) throws IOException {
        return Files.createDirectory(HoldfastServer.dataDirectory(directory, name)).toString();
    }

    ChildJvm child(ChildMain.Task task, Object... arguments) throws IOException {
        return ChildJvm.start(directory, Jvms.child(ChildMain.class), arguments(task, arguments), progress);
    }

    OrderJvm orderApplication() throws IOException {
        return new OrderJvm(
                ChildJvm.start(directory, Jvms.application(ChildMain.class), arguments(ChildMain.Task.ORDERS),
                        progress));
    }

    private static List<String> arguments(ChildMain.Task task, Object... arguments) {
        return Stream.concat(Stream.of(task), Stream.of(arguments)).map(String::valueOf).toList();
    }

    /** Starts a server and waits for it. */
    HoldfastServer server(String name, String... config) throws IOException, InterruptedException {
        return HoldfastServer.start(directory, name, serverOptions(config)).awaitListening();
    }

    HoldfastServer.Options serverOptions(String... config) {
        return Jvms.server(serverMain, Map.of(), config);
    }
}
