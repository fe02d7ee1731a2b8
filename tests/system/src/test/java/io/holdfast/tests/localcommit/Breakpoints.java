package io.holdfast.tests.localcommit;

import io.holdfast.tests.process.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** Suspends orders in their windows. The test and the services signal each other with files in a shared directory. */
final class Breakpoints {

    private final Path directory;

    Breakpoints(Path directory) {
        this.directory = directory;
    }

    /** If this is the order's window, publishes its gid and waits for {@link #release}. */
    void pass(Window window, Order order, String gid) {
        if (order.window() != window) {
            return;
        }
        try {
            Files.move(Files.writeString(Files.createTempFile(directory, "gid", ""), gid), reached(order),
                    StandardCopyOption.ATOMIC_MOVE);
            Eventually.holds(order + " is released", Deployment.TIMEOUT, () -> Files.exists(released(order)));
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    boolean isReached(Order order) {
        return Files.exists(reached(order));
    }

    String gid(Order order) throws IOException {
        return Files.readString(reached(order));
    }

    void release(Order order) throws IOException {
        Files.writeString(released(order), "");
    }

    private Path reached(Order order) {
        return directory.resolve(order.id() + ".reached");
    }

    private Path released(Order order) {
        return directory.resolve(order.id() + ".released");
    }
}
