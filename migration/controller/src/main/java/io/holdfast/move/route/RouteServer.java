package io.holdfast.move.route;

import io.holdfast.move.web.ListenOptions;
import io.holdfast.move.web.WebServer;
import io.holdfast.router.Request;
import io.holdfast.router.Router;
import io.holdfast.router.Router.Fixed;
import io.holdfast.router.Told;
import io.holdfast.router.journal.JournalException;
import io.holdfast.router.json.Json;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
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

        static Reply of(int status, Map<String, ?> body) {
            return new Reply(status, Json.write(body));
        }

        static Reply error(int status, String message) {
            return of(status, Map.of("message", message));
        }
    }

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
                return Reply.of(200, Map.of("status", "live"));
            }
            boolean isTold = path.startsWith(REQUESTS + "/") && path.endsWith(TOLD);
            if (!request.method().equals("POST") || !isTold && !path.equals(REQUESTS)) {
                return Reply.error(404,
                        "allowed: POST " + REQUESTS + ", POST " + REQUESTS + "/GID/told, /api/dtmsvr/...");
            }
            Map<String, Object> given = Json.readObject(request.body());
            return isTold ? told(path, given) : fix(given);
        } catch (IOException e) {
            return Reply.error(400, "the request is no JSON: " + e.getMessage());
        } catch (IllegalArgumentException e) {
            return Reply.error(400, String.valueOf(e.getMessage()));
        } catch (JournalException e) {
            return Reply.error(503, String.valueOf(e.getMessage()));
        } catch (RuntimeException e) {
            LOG.warn("{} {} failed", request.method(), path, e);
            return Reply.error(500, String.valueOf(e.getMessage()));
        }
    }

    private Reply fix(Map<String, Object> given) {
        String asked = Json.text(given, "service");
        if (!asked.isEmpty() && !asked.equals(service)) {
            return Reply.error(400, "service is \"" + asked + "\"; allowed: " + service);
        }
        Fixed fixed = router.fix(Request.id(Json.text(given, "id")).key(Json.text(given, "key"))
                .merchant(Json.text(given, "merchant")).domain(Json.text(given, "domain")));
        Map<String, Object> answer = new LinkedHashMap<>();
        answer.put("upstream", fixed.upstream());
        answer.put("gid", fixed.gid());
        Told told = fixed.told();
        if (told != null) {
            putTold(answer, told);
        }
        return Reply.of(200, answer);
    }

    private static void putTold(Map<String, Object> answer, Told told) {
        answer.put("told", told.answer().name().toLowerCase(Locale.ROOT));
        if (!told.reason().isEmpty()) {
            answer.put("reason", told.reason());
        }
    }

    private Reply told(String path, Map<String, Object> given) {
        // A plus is a plus in a path.
        String gid = URLDecoder.decode(path.substring(REQUESTS.length() + 1, Math.max(REQUESTS.length() + 1,
                path.length() - TOLD.length())).replace("+", "%2B"), StandardCharsets.UTF_8);
        Fixed fixed = router.find(gid);
        if (fixed == null) {
            return Reply.error(404, "the journal has no request " + gid);
        }
        Told told = switch (Json.text(given, "told")) {
            case "yes" -> Told.yes();
            case "no" -> Told.no(text(given, "reason", MAX_REASON));
            case "later" -> Told.later();
            case "unknown" -> Told.unknown();
            default -> throw new IllegalArgumentException("told is \"" + Json.text(given, "told")
                    + "\"; allowed: yes, no, later, unknown");
        };
        String facts = text(given, "facts", MAX_FACTS);
        long millis = given.get("tookMillis") instanceof Number number ? number.longValue() : 0;
        if (millis < 0) {
            throw new IllegalArgumentException("tookMillis is " + millis + "; allowed: from 0 on");
        }
        Map<String, Object> answer = new LinkedHashMap<>();
        putTold(answer, router.told(fixed, told, facts, millis));
        return Reply.of(200, answer);
    }

    /** The journal has no room for more. */
    private static String text(Map<String, Object> given, String name, int most) {
        String text = Json.text(given, name);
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
