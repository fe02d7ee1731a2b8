package io.holdfast.bench.wire;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Writer;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** The requests of open consoles: each reads the event stream, and reloads the overview, the statistics and the newest transactions. */
public final class OpenConsoles implements AutoCloseable {

    private static final long RELOAD_MILLIS = 2_000;
    private static final int TIMEOUT_MILLIS = 30_000;
    private static final List<String> RELOADED = List.of("overview", "statistics",
            "transactions?order=newest&limit=50");

    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final List<Future<?>> tasks = new ArrayList<>();

    public OpenConsoles(InetSocketAddress server, int count) {
        for (int i = 0; i < count; i++) {
            long offsetMillis = RELOAD_MILLIS * i / count;
            tasks.add(threads.submit(() -> readEvents(server)));
            tasks.add(threads.submit(() -> reload(server, offsetMillis)));
        }
    }

    /** Returns the body of a successful response to a path below {@code /api/v1}. */
    public static String load(KeepAlive connection, String path) throws IOException {
        KeepAlive.Answer response = connection.get("/api/v1/" + path);
        if (response.status() != 200) {
            throw new IOException(path + " failed: " + response);
        }
        return response.body();
    }

    private static Void readEvents(InetSocketAddress server) throws IOException {
        try (Socket socket = new Socket(server.getAddress(), server.getPort())) {
            socket.getOutputStream().write(
                    "GET /api/v1/events HTTP/1.1\r\nhost: localhost\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            BufferedReader response = new BufferedReader(
                    new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
            String status = String.valueOf(response.readLine());
            if (status.startsWith("HTTP/1.1 200")) {
                response.transferTo(Writer.nullWriter());
            }
            throw new IOException("the event stream ended: " + status);
        }
    }

    private static Void reload(InetSocketAddress server, long offsetMillis) throws IOException, InterruptedException {
        Thread.sleep(offsetMillis);
        try (KeepAlive connection = new KeepAlive(server, TIMEOUT_MILLIS)) {
            while (true) {
                for (String path : RELOADED) {
                    load(connection, path);
                }
                Thread.sleep(RELOAD_MILLIS);
            }
        }
    }

    /** Fails if a console has stopped, because it would have cost nothing. */
    public void requireRunning() throws IOException {
        for (Future<?> task : tasks) {
            if (task.isDone()) {
                throw new IOException("a console stopped: " + task.exceptionNow(), task.exceptionNow());
            }
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
        threads.close();
    }
}
