package io.holdfast.router;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.holdfast.router.engine.Engine;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;

class TroublesTest {

    @Test
    void aMissingTokenIsSaidOnce() throws Exception {
        Queue<String> said = new ConcurrentLinkedQueue<>();
        Handler handler = new Handler() {
            @Override
            public void publish(LogRecord line) {
                said.add(String.valueOf(line.getParameters()[1]));
            }

            @Override
            public void flush() {
                // Nothing waits.
            }

            @Override
            public void close() {
                // Nothing is open.
            }
        };
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(401, -1);
            exchange.close();
        });
        server.start();
        Logger logger = Logger.getLogger(Troubles.class.getName());
        logger.addHandler(handler);
        try {
            Engine engine = Engine.holdfast("http://127.0.0.1:" + server.getAddress().getPort());
            Troubles troubles = new Troubles();
            for (int i = 0; i < 3; i++) {
                assertThat(troubles.ask("new", () -> engine.find("g"))).isNull();
            }
            assertThat(said).singleElement().asString().endsWith("requires a token");
        } finally {
            logger.removeHandler(handler);
            server.stop(0);
        }
    }
}
