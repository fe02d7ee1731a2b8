package io.holdfast.proxy;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import io.holdfast.migration.json.JsonCodec;
import io.holdfast.router.Request;
import io.holdfast.router.Router;
import io.holdfast.router.Told;
import io.holdfast.router.internal.journal.Database;
import io.holdfast.router.internal.journal.Journal;
import io.holdfast.router.internal.journal.JournalId;
import io.holdfast.router.internal.journal.Note;
import io.holdfast.router.internal.journal.Row;
import io.holdfast.router.internal.journal.Statements;
import io.holdfast.router.journal.JournalException;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves {@code /v1/requests}, for callers that contact the engines themselves. Thread-safe. */
final class RoutingApi {

    private static final String REQUESTS = "/v1/requests";
    private static final String TOLD = "/told";
    private static final int MAX_REASON = 64;
    private static final Logger LOG = LoggerFactory.getLogger(RoutingApi.class);

    record RouteResponse(String upstream, String gid, @JsonUnwrapped @Nullable Outcome outcome) {}

    @JsonInclude(JsonInclude.Include.NON_EMPTY)
    record Outcome(String told, String reason) {
        static Outcome of(Told told) {
            return new Outcome(told.answer().name().toLowerCase(Locale.ROOT), told.reason());
        }
    }

    record ErrorBody(String message) {}

    private final String service;
    private final Router<Void> router;
    private final Journal journal;
    private final Statements statements;

    RoutingApi(String service, Router<Void> router, Database database, Journal journal) {
        this.service = service;
        this.router = router;
        this.journal = journal;
        this.statements = new Statements(database);
    }

    AggregatedHttpResponse serve(String path, AggregatedHttpRequest request) {
        boolean isTold = path.startsWith(REQUESTS + "/") && path.endsWith(TOLD);
        if (request.method() != HttpMethod.POST || (!isTold && !path.equals(REQUESTS))) {
            return error(404, "allowed: POST " + REQUESTS + ", POST " + REQUESTS + "/GID/told, /api/dtmsvr/...");
        }
        try {
            RequestFields fields = new RequestFields(request.contentUtf8());
            return isTold ? told(path, fields) : pin(fields);
        } catch (IOException e) {
            return error(400, "invalid JSON in the request body: " + e.getMessage());
        } catch (IllegalArgumentException e) {
            return error(400, e.getMessage());
        } catch (JournalException e) {
            return error(503, e.getMessage());
        } catch (RuntimeException e) {
            LOG.warn("POST {} failed", path, e);
            return error(500, e.getMessage());
        }
    }

    private AggregatedHttpResponse pin(RequestFields fields) throws IOException {
        String named = fields.text("service");
        if (!named.isEmpty() && !named.equals(service)) {
            return error(400, "service is \"" + named + "\"; allowed: " + service);
        }
        String id = fields.text("id");
        String merchant = fields.text("merchant");
        if (!merchant.isBlank() && !fields.has("merchant") && wasPinnedByEarlierVersion(id)) {
            merchant = "";
        }
        Router.Fixed pinned = router
                .fix(Request.id(id).key(fields.text("key")).merchant(merchant).domain(fields.text("domain")));
        Told told = pinned.told();
        return json(200, new RouteResponse(pinned.upstream(), pinned.gid(), told == null ? null : Outcome.of(told)));
    }

    /** Earlier versions ignored {@code merchant_id}. The merchant is part of a request's identity, so its retry would run again. */
    private boolean wasPinnedByEarlierVersion(String id) {
        return statements.exists("select 1 from holdfast_journal where id = ? and instance not like ?",
                JournalId.ofRequest(service, "", id), RouteServer.INSTANCE_PREFIX + "%");
    }

    private AggregatedHttpResponse told(String path, RequestFields fields) throws IOException {
        int start = REQUESTS.length() + 1;
        // A plus is a plus in a path.
        String gid = URLDecoder.decode(
                path.substring(start, Math.max(start, path.length() - TOLD.length())).replace("+", "%2B"),
                StandardCharsets.UTF_8);
        Row row = journal.findByGid(gid);
        if (row == null) {
            return error(404, "the journal has no request " + gid);
        }
        String word = fields.text("told");
        Told told = switch (word) {
            case "yes" -> Told.committed();
            case "no" -> Told.rejected(limited(fields, "reason", MAX_REASON));
            case "later" -> Told.pending();
            case "unknown" -> Told.unknown();
            default -> throw new IllegalArgumentException("told is \"" + word + "\"; allowed: yes, no, later, unknown");
        };
        return json(200, Outcome.of(router.told(new Router.Fixed(row.id(), row.upstream(), gid, null), told,
                limited(fields, "facts", Note.MAX_FACTS), latencyMillis(fields.text("tookMillis"), row))));
    }

    /** A missing or non-numeric latency must not prevent the outcome from being recorded, so the time since pinning replaces it. */
    private static long latencyMillis(String given, Row row) {
        double millis;
        try {
            millis = Double.parseDouble(given);
        } catch (NumberFormatException e) {
            return Math.max(0, row.ageMillis());
        }
        if (millis < 0) {
            throw new IllegalArgumentException("tookMillis is " + given + "; allowed: 0 or greater");
        }
        return (int) millis;
    }

    private static String limited(RequestFields fields, String name, int maxChars) throws IOException {
        String text = fields.text(name);
        if (text.length() > maxChars) {
            throw new IllegalArgumentException(name + " has " + text.length() + " characters; allowed: " + maxChars);
        }
        return text;
    }

    private static AggregatedHttpResponse error(int status, @Nullable String message) {
        return json(status, new ErrorBody(String.valueOf(message)));
    }

    private static AggregatedHttpResponse json(int status, Record body) {
        return AggregatedHttpResponse.of(HttpStatus.valueOf(status), MediaType.JSON, JsonCodec.write(body));
    }
}
