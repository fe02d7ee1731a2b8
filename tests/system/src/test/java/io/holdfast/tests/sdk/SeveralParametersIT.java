package io.holdfast.tests.sdk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.holdfast.api.Branch;
import io.holdfast.api.Cancel;
import io.holdfast.api.Confirm;
import io.holdfast.api.Try;
import io.holdfast.client.Holdfast;
import io.holdfast.components.FreePort;
import io.holdfast.fence.Fence;
import io.holdfast.tests.process.ServerProcess;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Arguments travel by name to participants in other services. */
@Tag("extended")
class SeveralParametersIT {

    @Branch(value = "money", timeout = "30s")
    interface Money {
        @Try
        void hold(String from, String to);
        @Confirm
        void move(String from, String to);
        @Cancel
        void release(String from, String to);
    }

    @Branch(value = "money", timeout = "30s")
    interface ReorderedMoney {
        @Try
        void hold(String to, String from);
        @Confirm
        void move(String to, String from);
        @Cancel
        void release(String to, String from);
    }

    private record Bank(BlockingQueue<String> calls) implements ReorderedMoney {
        @Override
        public void hold(String to, String from) {
            calls.add("hold " + from + ">" + to);
        }

        @Override
        public void move(String to, String from) {
            calls.add("move " + from + ">" + to);
        }

        @Override
        public void release(String to, String from) {
            calls.add("release " + from + ">" + to);
        }
    }

    private final BlockingQueue<String> calls = new LinkedBlockingQueue<>();

    @Test
    void aJavaServiceAndAnHttpServiceReceiveTheArguments(@TempDir Path folder) throws Exception {
        HttpServer http = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        http.createContext("/", exchange -> {
            calls.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        http.start();
        try (ServerProcess server = ServerProcess.start(folder, FreePort.choose())) {
            server.awaitListening();
            Map<String, String> settings = Map.of("holdfast.server", server.url());
            try (Holdfast bank = Holdfast.connect(settings)) {
                bank.register(ReorderedMoney.class, new Bank(calls), Fence.none());
                String json = "{\"from\":\"ann\",\"to\":\"bob\"}";
                assertTransfer(Map.of("holdfast.server", server.url(), "holdfast.branches.money.url",
                        "http://127.0.0.1:" + http.getAddress().getPort() + "/money"), json, json);
                assertTransfer(settings, "hold ann>bob", "move ann>bob");
            }
        } finally {
            http.stop(0);
        }
    }

    private void assertTransfer(Map<String, String> settings, String tried, String confirmed) throws Exception {
        try (Holdfast caller = Holdfast.connect(settings)) {
            caller.tcc().and(caller.branch(Money.class)::hold, "ann", "bob").run().get();
            assertThat(calls.poll(1, TimeUnit.MINUTES)).isEqualTo(tried);
            assertThat(calls.poll(1, TimeUnit.MINUTES)).isEqualTo(confirmed);
        }
    }
}
