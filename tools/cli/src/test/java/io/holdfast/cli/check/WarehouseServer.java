package io.holdfast.cli.check;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpHandlers;
import com.sun.net.httpserver.HttpServer;
import io.holdfast.check.testing.Mistake;
import io.holdfast.check.testing.Warehouse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The model participant behind HTTP, on a free port of this machine. */
final class WarehouseServer implements AutoCloseable {

    private static final int UNAUTHORIZED = 401;
    private static final int NOT_FOUND = 404;

    private final Warehouse warehouse;
    private final HttpServer http;
    private final AtomicInteger calls = new AtomicInteger();
    private final ExecutorService threads = Executors.newCachedThreadPool();

    WarehouseServer(int free, @Nullable Mistake mistake) throws IOException {
        this(free, mistake, null);
    }

    /** @param token the only value of the header {@code authorization} that it answers; null for any */
    WarehouseServer(int free, @Nullable Mistake mistake, @Nullable String token) throws IOException {
        warehouse = new Warehouse(free, mistake);
        http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        http.setExecutor(threads);
        http.createContext("/stock/", guarded(token, this::call));
        http.createContext("/amounts", guarded(token, exchange -> answer(exchange, 200, new JsonMapper()
                .writeValueAsBytes(warehouse.amounts()))));
        http.start();
    }

    private static HttpHandler guarded(@Nullable String token, HttpHandler handler) {
        return HttpHandlers.handleOrElse(
                request -> token == null || token.equals(request.getRequestHeaders().getFirst("authorization")),
                handler,
                HttpHandlers.of(UNAUTHORIZED, new Headers(), ""));
    }

    String url() {
        return "http://127.0.0.1:" + http.getAddress().getPort();
    }

    /** How often an operation was called. */
    int calls() {
        return calls.get();
    }

    private void call(HttpExchange exchange) throws IOException {
        calls.incrementAndGet();
        Map<String, String> query = Arrays.stream(exchange.getRequestURI().getQuery().split("&"))
                .map(one -> one.split("=", 2)).collect(Collectors.toMap(one -> one[0], one -> one[1]));
        String op = query.getOrDefault("op", "");
        String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        if (!exchange.getRequestURI().getPath().equals("/stock/" + op) || !body.startsWith("\"tea")) {
            answer(exchange, NOT_FOUND, "there is only tea".getBytes(StandardCharsets.UTF_8));
            return;
        }
        int status = warehouse.call(query.getOrDefault("gid", ""), query.getOrDefault("branch_id", ""), op,
                body.equals("\"tea, all of it\""), Warehouse.End.ANSWERED);
        answer(exchange, status, new byte[0]);
    }

    private static void answer(HttpExchange exchange, int status, byte[] body) throws IOException {
        try (exchange) {
            exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
            if (body.length > 0) {
                exchange.getResponseBody().write(body);
            }
        }
    }

    @Override
    public void close() {
        http.stop(0);
        threads.shutdownNow();
    }
}
