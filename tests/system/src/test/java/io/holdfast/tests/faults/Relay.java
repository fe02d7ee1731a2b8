package io.holdfast.tests.faults;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * A relay for TCP. It can hold back each piece of what it is given, both ways, for a time of its own, and keeps their order: what jitter is
 * to a stream, for kernels that cannot delay packets. It can also be cut, and stand still. Thread-safe.
 */
public final class Relay implements AutoCloseable {

    private static final int PIECES_UNDER_WAY = 1_024;
    private static final int PIECE_BYTES = 16 << 10;
    private static final long STILL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private record Piece(byte[] bytes, long dueNanos) {}

    private final ServerSocket listening;
    private final List<InetSocketAddress> targets;
    private final AtomicLong connections = new AtomicLong();
    private final long mostNanos;
    private final SplittableRandom random;
    private final AtomicLong pieces = new AtomicLong();
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private volatile boolean isCut;
    private volatile boolean isStill;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    /**
     * Begins to listen at any free port of an address.
     *
     * @param mostMillis each piece is held back between nothing and so long
     */
    Relay(String address, InetSocketAddress target, long mostMillis, long seed) throws IOException {
        this(address, List.of(target), mostMillis, seed);
    }

    /** A TCP load balancer: each connection goes to the next target that accepts it. */
    public Relay(String address, List<InetSocketAddress> targets) throws IOException {
        this(address, targets, 0, 0);
    }

    private Relay(String address, List<InetSocketAddress> targets, long mostMillis, long seed) throws IOException {
        this.targets = targets;
        this.mostNanos = TimeUnit.MILLISECONDS.toNanos(mostMillis);
        this.random = new SplittableRandom(seed);
        this.listening = new ServerSocket(0, 0, InetAddress.getByName(address));
        threads.execute(this::accept);
    }

    /** Passes everything on at once, between ports of this machine. */
    public Relay(int port) throws IOException {
        this("127.0.0.1", new InetSocketAddress("127.0.0.1", port), 0, 0);
    }

    public int port() {
        return listening.getLocalPort();
    }

    /** How many it has passed on. */
    long pieces() {
        return pieces.get();
    }

    /** Ends all connections, and every new one at once, until {@link #pass}. */
    public void cut() throws IOException {
        isCut = true;
        for (Socket socket : open) {
            socket.close();
        }
    }

    /** Keeps what it is given until {@link #pass}, also after its sender is gone. */
    public void hold() {
        isStill = true;
    }

    public void pass() {
        isCut = false;
        isStill = false;
    }

    private void accept() {
        try {
            while (true) {
                Socket client = listening.accept();
                threads.execute(() -> relay(client));
            }
        } catch (IOException e) {
            // Closed.
        }
    }

    private Socket connect() throws IOException {
        long first = connections.getAndIncrement();
        for (int i = 0; i < targets.size() && !isCut; i++) {
            InetSocketAddress target = targets.get(Math.floorMod(first + i, targets.size()));
            try {
                return new Socket(target.getAddress(), target.getPort());
            } catch (ConnectException e) {
                // The next one may be up.
            }
        }
        throw new ConnectException("no connection to " + targets);
    }

    private void relay(Socket client) {
        try (client; Socket server = connect()) {
            open.add(client);
            open.add(server);
            if (isCut) {
                return;
            }
            client.setTcpNoDelay(true);
            server.setTcpNoDelay(true);
            var back = threads.submit(() -> oneWay(server, client));
            oneWay(client, server);
            back.get();
        } catch (Exception e) {
            // One of them is gone, and so is the other now.
        } finally {
            open.removeIf(Socket::isClosed);
        }
    }

    /** Until one of them is gone; then both are closed. */
    private void oneWay(Socket from, Socket to) {
        BlockingQueue<Piece> underWay = new ArrayBlockingQueue<>(PIECES_UNDER_WAY);
        threads.execute(() -> {
            try (from; to; OutputStream out = to.getOutputStream()) {
                while (true) {
                    Piece piece = underWay.take();
                    for (long left = piece.dueNanos - System.nanoTime(); left > 0 || isStill; left = piece.dueNanos
                            - System.nanoTime()) {
                        LockSupport.parkNanos(Math.max(left, STILL_NANOS));
                    }
                    if (piece.bytes.length == 0) {
                        return;
                    }
                    out.write(piece.bytes);
                    pieces.incrementAndGet();
                }
            } catch (IOException e) {
                // Gone.
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        try (from; InputStream in = from.getInputStream()) {
            byte[] buffer = new byte[PIECE_BYTES];
            long dueNanos = System.nanoTime();
            int length = 0;
            while (length >= 0) {
                length = read(in, buffer);
                long due = System.nanoTime() + delayNanos();
                dueNanos = Math.max(dueNanos, due);
                // An empty one stands for the end.
                underWay.put(new Piece(Arrays.copyOf(buffer, Math.max(0, length)), dueNanos));
            }
        } catch (IOException e) {
            // Gone.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** A reset ends the stream too, so that the other side does not wait forever. */
    private static int read(InputStream in, byte[] buffer) {
        try {
            return in.read(buffer);
        } catch (IOException reset) {
            return -1;
        }
    }

    private synchronized long delayNanos() {
        return random.nextLong(mostNanos + 1);
    }

    @Override
    public void close() throws IOException {
        listening.close();
        threads.shutdownNow();
    }
}
