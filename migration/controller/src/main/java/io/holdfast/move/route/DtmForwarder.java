package io.holdfast.move.route;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import io.holdfast.move.json.JsonCodec;
import io.holdfast.move.route.RouteServer.Reply;
import io.holdfast.router.Request;
import io.holdfast.router.Router;
import io.holdfast.router.Router.Fixed;
import io.holdfast.router.Told;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.URLDecoder;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Stands in front of two engines that speak dtm's interface. The first request of a transaction fixes it by its gid, and everything later
 * follows. A request is sent once: a second {@code submit} makes a TCC of dtm succeed without its missing Confirms.
 */
final class DtmForwarder {

    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(1);
    /** Longer than dtm's clients wait. */
    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(40);
    private static final int MOST_REMEMBERED = 100_000;
    private static final Set<String> EVERYWHERE = Set.of("newGid", "version", "ping");

    /** The fields that determine the route. The body itself is forwarded unchanged, and the engine validates it. */
    @JsonNaming(SnakeCaseStrategy.class)
    record Envelope(String gid, String transType, String protocol, @Nullable JsonNode waitResult) {
        boolean waitsForResult() {
            return waitResult != null && waitResult.booleanValue();
        }
    }

    private final Router<Void> router;
    private final Map<String, String> engines;
    private final String token;
    private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(CONNECT_LIMIT).build();
    /** Where transactions are that have begun lately. The journal has all. */
    private final Map<String, Fixed> recent = new ConcurrentHashMap<>();

    /**
     * @param engines the old one first
     * @param token   for the new one; empty for none
     */
    DtmForwarder(Router<Void> router, Map<String, String> engines, String token) {
        this.router = router;
        this.engines = Collections.unmodifiableMap(new LinkedHashMap<>(engines));
        this.token = token;
    }

    Reply forward(String method, URI uri, String body) throws IOException {
        String verb = uri.getPath().substring(uri.getPath().lastIndexOf('/') + 1);
        String json = body.isBlank() ? "{}" : body;
        // Only registerBranch has case-sensitive keys in dtm.
        Envelope given = verb.equals("registerBranch")
                ? JsonCodec.read(json, Envelope.class)
                : JsonCodec.readIgnoringCase(json, Envelope.class);
        String gid = journalGid(given.gid().isEmpty() ? query(uri, "gid") : given.gid());
        if (gid.isEmpty()) {
            return withoutTransaction(method, verb, uri, body);
        }
        boolean begins = begins(verb, given);
        Request request = Request.gid(gid);
        // A repeated begin counts as another attempt: it must not change over to the other side, because the first one may have arrived.
        // A question reads the journal too, because a takeover moves transactions.
        Fixed fixed = begins ? router.fix(request) : verb.equals("query") ? null : recent.get(gid);
        if (fixed == null) {
            fixed = router.find(gid);
        }
        if (fixed == null) {
            // It began before there was a journal, or cannot move.
            return sendOrSay(method, engine(null), uri, body);
        }
        remember(gid, fixed);
        Reply reply;
        try {
            reply = send(method, engine(fixed), uri, body);
        } catch (ConnectException | HttpConnectTimeoutException e) {
            Fixed other = begins ? router.changeOver(fixed, request) : null;
            if (other == null) {
                return silent(engine(fixed));
            }
            fixed = other;
            remember(gid, fixed);
            reply = sendOrSay(method, engine(fixed), uri, body);
        }
        note(verb, given, fixed, reply);
        return reply;
    }

    /** The gid as the engines store it. A row that an earlier version recorded unstripped keeps its route. */
    private String journalGid(String gid) {
        String stripped = gid.replace(";", "").replace("\r", "").replace("\n", "");
        return stripped.equals(gid) || router.find(gid) != null ? gid : stripped;
    }

    /** Whether a request begins a transaction that either engine can run. Others stay with the old one. */
    private static boolean begins(String verb, Envelope given) {
        String type = given.transType();
        String protocol = given.protocol();
        return (protocol.isEmpty() || protocol.equals("http"))
                && (verb.equals("prepare") && type.equals("tcc") || verb.equals("submit") && type.equals("saga"));
    }

    /** Lists are those of the old engine. For new gids any will do: at the end the old one is gone. */
    private Reply withoutTransaction(String method, String verb, URI uri, String body) {
        Reply reply = sendOrSay(method, engine(null), uri, body);
        for (String engine : engines.values()) {
            if (reply.status() == 200 || !EVERYWHERE.contains(verb)) {
                return reply;
            }
            reply = sendOrSay(method, engine, uri, body);
        }
        return reply;
    }

    private Reply sendOrSay(String method, String engine, URI uri, String body) {
        try {
            return send(method, engine, uri, body);
        } catch (ConnectException | HttpConnectTimeoutException e) {
            return silent(engine);
        }
    }

    private static Reply silent(String engine) {
        return Reply.error(500, "no response from " + engine);
    }

    private void remember(String gid, Fixed fixed) {
        if (recent.size() >= MOST_REMEMBERED) {
            recent.clear();
        }
        recent.put(gid, fixed);
    }

    /** What a decided TCC and a Saga that was waited for tell their caller. The check learns the rest from the engine. */
    private void note(String verb, Envelope given, Fixed fixed, Reply reply) {
        boolean isTcc = given.transType().equals("tcc");
        if (reply.status() != 200) {
            return;
        }
        if (verb.equals("submit") && (isTcc || given.waitsForResult())) {
            var unused = router.told(fixed, Told.yes(), "", 0);
        } else if (verb.equals("abort")) {
            var unused = router.told(fixed, Told.no("aborted"), "", 0);
        }
    }

    private String engine(@Nullable Fixed fixed) {
        return fixed == null
                ? engines.values().iterator().next()
                : Objects.requireNonNull(engines.get(fixed.upstream()), "each upstream has an address");
    }

    private static String query(URI uri, String name) {
        String query = uri.getRawQuery();
        if (query != null) {
            for (String parameter : query.split("&")) {
                if (parameter.startsWith(name + "=")) {
                    return URLDecoder.decode(parameter.substring(name.length() + 1), StandardCharsets.UTF_8);
                }
            }
        }
        return "";
    }

    private Reply send(String method, String engine, URI uri, String body)
            throws ConnectException, HttpConnectTimeoutException {
        HttpRequest.Builder request = HttpRequest
                .newBuilder(URI.create(engine + uri.getRawPath()
                        + (uri.getRawQuery() == null ? "" : "?" + uri.getRawQuery())))
                .timeout(ANSWER_LIMIT).header("Content-Type", "application/json")
                .method(method, body.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(body));
        if (!token.isEmpty() && !engine.equals(engine(null))) {
            request.header("Authorization", "Bearer " + token);
        }
        try {
            HttpResponse<String> answer = http.send(request.build(), BodyHandlers.ofString());
            return new Reply(answer.statusCode(), answer.body());
        } catch (ConnectException | HttpConnectTimeoutException e) {
            throw e;
        } catch (IOException e) {
            return Reply.error(500,
                    "no response from " + engine + "; the outcome is unknown, so query the transaction");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Reply.error(500, "the router is shutting down");
        }
    }
}
