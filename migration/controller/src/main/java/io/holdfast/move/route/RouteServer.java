package io.holdfast.move.route;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.move.json.JsonCodec;
import io.holdfast.move.web.ListenOptions;
import io.holdfast.move.web.WebServer;
import io.holdfast.router.Request;
import io.holdfast.router.Router;
import io.holdfast.router.Router.Fixed;
import io.holdfast.router.Told;
import io.holdfast.router.journal.JournalException;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The router for callers in other languages. It tells where a request goes, and it forwards the requests of unmodified
 * clients of dtm.
 */
public final class RouteServer implements AutoCloseable {

    private static final String REQUESTS = "/v1/requests";
    private static final String TOLD = "/told";
    private static final int MAX_BODY = 8 << 20;
    private static final int MAX_REASON = 64;
    private static final int MAX_FACTS = 200;
    private static final Logger LOG = LoggerFactory.getLogger(RouteServer.class);

    /** An answer to an HTTP request. */
    record Reply(int status, String body) {

        static Reply of(int status, Record body) {
            return new Reply(status, JsonCodec.write(body));
        }

        static Reply error(int status, String message) {
            return of(status, new ErrorBody(message));
        }
    }

    record RouteRequest(String service, String id, String key, String merchant, String domain) {}

    record RouteResponse(String upstream, String gid, @JsonUnwrapped @Nullable Outcome outcome) {}

    record OutcomeReport(String told, String reason, String facts, @Nullable JsonNode tookMillis) {
        /** A latency that is not a number must not prevent the outcome from being recorded. */
        long millis() {
            return tookMillis == null ? 0 : tookMillis.longValue();
        }
    }

    @JsonInclude(JsonInclude.Include.NON_EMPTY)
    record Outcome(String told, String reason) {
        static Outcome of(Told told) {
            return new Outcome(told.answer().name().toLowerCase(Locale.ROOT), told.reason());
        }
    }

    record Health(String status) {}

    record ErrorBody(String message) {}

    private final String service;
    private final Router<Void> router;
    private final DtmForwarder dtm;
    private final WebServer server;

    /**
     * @param router  its flows are never run
     * @param engines addresses of the upstreams that speak dtm's interface, the old one first
     * @param token   for the new one; empty for none
     * @param port    0 for any free one
     */
    public RouteServer(String service, Router<Void> router, Map<String, String> engines, String token,
            ListenOptions listen, int port) throws IOException {
        this.service = service;
        this.router = router;
        this.dtm = new DtmForwarder(router, engines, token);
        server = new WebServer(listen, port, MAX_BODY, request -> {
            Reply reply = reply(request);
            return new WebServer.Reply(reply.status(), "application/json", reply.body());
        });
    }

    /** Where it listens. */
    public String url() {
        return server.url();
    }

    private Reply reply(WebServer.Request request) {
        String path = String.valueOf(request.uri().getRawPath());
        try {
            if (path.startsWith("/api/")) {
                return dtm.forward(request.method(), request.uri(), request.body());
            }
            if (path.equals("/health")) {
                return Reply.of(200, new Health("live"));
            }
            boolean isTold = path.startsWith(REQUESTS + "/") && path.endsWith(TOLD);
            if (!request.method().equals("POST") || !isTold && !path.equals(REQUESTS)) {
                return Reply.error(404,
                        "allowed: POST " + REQUESTS + ", POST " + REQUESTS + "/GID/told, /api/dtmsvr/...");
            }
            return isTold
                    ? told(path, JsonCodec.read(request.body(), OutcomeReport.class))
                    : fix(JsonCodec.read(request.body(), RouteRequest.class));
        } catch (IOException e) {
            return Reply.error(400, "invalid JSON in the request body: " + e.getMessage());
        } catch (IllegalArgumentException e) {
            return Reply.error(400, String.valueOf(e.getMessage()));
        } catch (JournalException e) {
            return Reply.error(503, String.valueOf(e.getMessage()));
        } catch (RuntimeException e) {
            LOG.warn("{} {} failed", request.method(), path, e);
            return Reply.error(500, String.valueOf(e.getMessage()));
        }
    }

    private Reply fix(RouteRequest given) {
        String asked = given.service();
        if (!asked.isEmpty() && !asked.equals(service)) {
            return Reply.error(400, "service is \"" + asked + "\"; allowed: " + service);
        }
        Fixed fixed = router.fix(Request.id(given.id()).key(given.key())
                .merchant(given.merchant()).domain(given.domain()));
        Told told = fixed.told();
        return Reply.of(200, new RouteResponse(fixed.upstream(), fixed.gid(), told == null ? null : Outcome.of(told)));
    }

    private Reply told(String path, OutcomeReport given) {
        // A plus is a plus in a path.
        String gid = URLDecoder.decode(path.substring(REQUESTS.length() + 1, Math.max(REQUESTS.length() + 1,
                path.length() - TOLD.length())).replace("+", "%2B"), StandardCharsets.UTF_8);
        Fixed fixed = router.find(gid);
        if (fixed == null) {
            return Reply.error(404, "the journal has no request " + gid);
        }
        Told told = switch (given.told()) {
            case "yes" -> Told.yes();
            case "no" -> Told.no(text(given.reason(), "reason", MAX_REASON));
            case "later" -> Told.later();
            case "unknown" -> Told.unknown();
            default -> throw new IllegalArgumentException("told is \"" + given.told()
                    + "\"; allowed: yes, no, later, unknown");
        };
        String facts = text(given.facts(), "facts", MAX_FACTS);
        long millis = given.millis();
        if (millis < 0) {
            throw new IllegalArgumentException("tookMillis is " + millis + "; allowed: 0 or greater");
        }
        return Reply.of(200, Outcome.of(router.told(fixed, told, facts, millis)));
    }

    /** The journal has no room for more. */
    private static String text(String text, String name, int most) {
        if (text.length() > most) {
            throw new IllegalArgumentException(name + " has " + text.length() + " characters; allowed: " + most);
        }
        return text;
    }

    @Override
    public void close() {
        server.close();
        router.close();
    }
}
