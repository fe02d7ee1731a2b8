package io.holdfast.move;

import com.sun.net.httpserver.HttpServer;
import io.holdfast.migration.json.JsonCodec;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;

/** Speaks dtm's interface, and says what the test has written. */
public final class EngineMock implements AutoCloseable {

    /** Each request: method, path with query, and what its header Authorization has. */
    public final List<String> requests = new CopyOnWriteArrayList<>();
    /** Answers by path with query; others get success. */
    public final Map<String, Object> answers = new ConcurrentHashMap<>();
    public volatile int status = 200;
    private final HttpServer server;

    /** Receives the path and body of each request before it is answered. */
    public volatile BiConsumer<String, String> listener = (path, body) -> {
    };

    public EngineMock() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                String sent = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
                String path = exchange.getRequestURI().toString().replaceFirst(".*/api/dtmsvr/", "");
                requests.add(exchange.getRequestMethod() + " " + path + " " + exchange.getRequestHeaders().getFirst(
                        "Authorization"));
                listener.accept(path, sent);
                byte[] body = JsonCodec
                        .write(answers.getOrDefault(path,
                                path.startsWith("/api/v1/transactions/")
                                        ? Map.of("state", "CANCELLED")
                                        : Map.of("dtm_result", "SUCCESS")))
                        .getBytes(StandardCharsets.UTF_8);
                exchange.sendResponseHeaders(status, body.length);
                exchange.getResponseBody().write(body);
            }
        });
        server.start();
    }

    public String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
