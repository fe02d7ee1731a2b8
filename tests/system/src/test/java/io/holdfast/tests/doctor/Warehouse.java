package io.holdfast.tests.doctor;

import com.sun.net.httpserver.HttpServer;
import io.holdfast.tests.process.Eventually;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.UUID;

/** An HTTP participant that can be slow or fail. Its errors quote the payload. */
final class Warehouse implements AutoCloseable {

    volatile int status = 200;
    volatile long delayMillis;

    private final HttpServer http = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);

    Warehouse() throws IOException {
        http.setExecutor(Thread::startVirtualThread);
        http.createContext("/", exchange -> {
            try (exchange) {
                byte[] payload = exchange.getRequestBody().readAllBytes();
                Eventually.pass(delayMillis);
                exchange.sendResponseHeaders(status, payload.length);
                exchange.getResponseBody().write(payload);
            }
        });
        http.start();
    }

    String target() {
        return "127.0.0.1:" + http.getAddress().getPort();
    }

    /** A Saga of two steps. Its business key, URLs and payloads contain "confidential". */
    String saga(String gid) {
        return """
                {"gid":"%1$s","businessKey":"confidential-%1$s","branches":[
                 {"branchId":"a","action":"%2$s","compensate":"%2$s","payload":{"card":"confidential"}},
                 {"branchId":"b","action":"%2$s","compensate":"%2$s","payload":{"card":"confidential"}}]}"""
                .formatted(gid, "http://" + target() + "/confidential?key=confidential");
    }

    String saga() {
        return saga(UUID.randomUUID().toString());
    }

    @Override
    public void close() {
        http.stop(0);
    }
}
