package io.holdfast.router.source;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A gateway of etcd that holds the watch open, and that may stop in the middle of an answer. */
class EtcdKeyTest {

    private static final String EMPTY = "{\"header\": {\"cluster_id\": \"7\", \"revision\": \"1\"}}";

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final CountDownLatch isOver = new CountDownLatch(1);
    private final CountDownLatch isWatched = new CountDownLatch(1);
    private final CountDownLatch watchHasEnded = new CountDownLatch(1);
    private final BlockingQueue<Reading> readings = new LinkedBlockingQueue<>();
    private final AtomicInteger reads = new AtomicInteger();
    private HttpServer server;
    private String address;

    @BeforeEach
    void open() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(threads);
        server.createContext("/v3/watch", exchange -> {
            exchange.sendResponseHeaders(200, 0);
            try (OutputStream lines = exchange.getResponseBody()) {
                while (isOver.getCount() != 0) {
                    lines.write("{}\n".getBytes(StandardCharsets.UTF_8));
                    lines.flush();
                    isWatched.countDown();
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
                }
            } catch (IOException e) {
                watchHasEnded.countDown();
            }
        });
        server.start();
        address = "etcd://127.0.0.1:" + server.getAddress().getPort();
    }

    @AfterEach
    void close() {
        isOver.countDown();
        server.stop(0);
        threads.shutdown();
    }

    private void answerFrom(int first) {
        server.createContext("/v3/kv/range", exchange -> {
            boolean isWhole = reads.incrementAndGet() >= first;
            exchange.sendResponseHeaders(200, EMPTY.length());
            exchange.getResponseBody().write(EMPTY.getBytes(StandardCharsets.UTF_8), 0, isWhole ? EMPTY.length() : 1);
            exchange.getResponseBody().flush();
            if (isWhole) {
                exchange.close();
            }
        });
    }

    @Test
    void nothingIsLeftAfterItsEnd() throws InterruptedException {
        answerFrom(1);
        EtcdKey key = new EtcdKey(address, "/k", readings::add);
        assertThat(readings.poll(10, TimeUnit.SECONDS)).isNotNull();
        assertThat(isWatched.await(10, TimeUnit.SECONDS)).isTrue();

        key.close();
        assertThat(watchHasEnded.await(10, TimeUnit.SECONDS)).as("the watch ends").isTrue();
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (thread.getName().startsWith("holdfast-etcd")) {
                thread.join(TimeUnit.SECONDS.toMillis(10));
                assertThat(thread.isAlive()).as(thread.getName()).isFalse();
            }
        }
    }

    @Test
    @Tag("extended")
    void anAnswerThatStopsInTheMiddleDoesNotEndTheReading() throws InterruptedException {
        answerFrom(2);
        try (EtcdKey key = new EtcdKey(address, "/k", readings::add)) {
            assertThat(readings.poll(10, TimeUnit.SECONDS)).as("the second answer").isNotNull();
        }
    }
}
