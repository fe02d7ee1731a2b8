package io.holdfast.components;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Finds a port of the loopback interface that a server can come back to after a kill.
 *
 * <p>
 * It is below the range from which the system takes ports for outgoing connections. Inside that range, a client that
 * retries while the server is down could get the server's own port, connect to itself, and keep the server out.
 *
 * <p>
 * A port belongs to the JVM that chose it until that JVM ends: seconds pass before its server listens, and other JVMs
 * choose ports in that time. Each port is one byte of a common file, and its owner has locked that byte.
 */
public final class FreePort {
    private static final int LOWEST = 20_000;
    private static final int BELOW = 32_000;
    private static final int ATTEMPTS = 200;
    private static final Path OWNERS = Path.of(System.getProperty("java.io.tmpdir"),
            "holdfast-ports-" + System.getProperty("user.name") + ".lock");

    /** Stays open: the system drops all locks of a process on a file when the process closes it. */
    private static @Nullable FileChannel owners;

    private FreePort() {
    }

    /** A port that is free at this moment, and that no other caller gets while this JVM lives. */
    public static synchronized int choose() throws IOException {
        if (owners == null) {
            owners = FileChannel.open(OWNERS, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        }
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            int port = ThreadLocalRandom.current().nextInt(LOWEST, BELOW);
            if (isFree(port) && own(owners, port)) {
                return port;
            }
        }
        throw new IOException("no free port found from " + LOWEST + " to " + BELOW);
    }

    private static boolean own(FileChannel owners, int port) throws IOException {
        try {
            return owners.tryLock(port, 1, false) != null;
        } catch (OverlappingFileLockException e) {
            return false; // by this JVM, earlier
        }
    }

    private static boolean isFree(int port) {
        try (ServerSocket probe = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return probe.isBound();
        } catch (IOException e) {
            return false;
        }
    }
}
