package io.holdfast.tests.dtm;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.holdfast.tests.process.DtmWire;
import io.holdfast.tests.process.Participant;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** As {@link Participant}, over JSON-RPC: it has every method, and answers with the error that means the same. */
final class JsonRpcParticipant implements AutoCloseable {

    private final HttpServer server;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Participant.Behaviour behaviour;

    JsonRpcParticipant(Participant.Behaviour behaviour) throws IOException {
        this.behaviour = behaviour;
        this.server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/rpc", this::handle);
        server.setExecutor(threads);
        server.start();
    }

    /** The address of a method. */
    String url(String method) {
        return "http://127.0.0.1:" + server.getAddress().getPort() + "/rpc?method=" + method;
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            ObjectNode call = (ObjectNode) DtmWire.JSON.readTree(exchange.getRequestBody());
            ObjectNode params = (ObjectNode) call.path("params");
            Participant.Call asked = new Participant.Call(params.path("gid").asText(),
                    params.path("branch_id").asText(), params.path("op").asText(), call.path("method").asText(),
                    params.path("trans_type").asText(), exchange.getRequestMethod(),
                    params.deepCopy().remove(List.of("gid", "branch_id", "op", "trans_type")).toString());
            int status = behaviour.answer(asked);
            ObjectNode answer = DtmWire.object().put("jsonrpc", "2.0").put("id", call.path("id").asText());
            if (status == 200) {
                answer.put("result", "done");
            } else {
                // dtm itself reads the words only.
                answer.putObject("error").put("code", status == 409 ? -32_901 : status == 425 ? -32_902 : -32_603)
                        .put("message", status == 409 ? "FAILURE" : status == 425 ? "ONGOING" : "down");
            }
            byte[] body = answer.toString().getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
        server.stop(0);
    }
}
