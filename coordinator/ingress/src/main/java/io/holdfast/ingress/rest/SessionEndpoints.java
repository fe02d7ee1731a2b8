package io.holdfast.ingress.rest;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.Cookie;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.holdfast.admin.json.ApiJson;
import io.holdfast.admission.access.Session;
import io.holdfast.admission.audit.AuditEvent;
import io.holdfast.admission.identity.ConsoleSessions;
import io.holdfast.api.ErrorCode;
import io.holdfast.auth.AccessPolicy;
import io.holdfast.auth.GuessLimit;
import io.holdfast.auth.OperationClass;
import io.holdfast.auth.Peer;
import io.holdfast.auth.Principal;
import io.holdfast.engine.operations.ApiProblem;
import io.holdfast.engine.operations.Bounds;
import io.holdfast.ingress.http.RequestBodies;
import io.holdfast.ingress.http.ServerMetrics;
import io.holdfast.protocol.Answers;
import io.holdfast.runtime.process.Version;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Signs people in to the console and out of it. Each node responds itself, so a cluster without a leader can be inspected. Thread-safe. */
public final class SessionEndpoints {

    private static final String PATH = "/api/v1/session";
    /** With a token name and a slash, it fits the actor of an audit line. */
    private static final int MAX_ACTOR_CHARS = 63;
    /** Fits the longest name and token, even if each character is escaped. */
    private static final int MAX_BODY_BYTES = 8 << 10;
    private static final long BODY_MILLIS = 5_000;
    private static final AccessPolicy.Denial WRONG_TOKEN = new AccessPolicy.Denial(ErrorCode.UNAUTHENTICATED,
            "the token is not valid", "a named token or the server's token; a JWT must come from a login proxy");

    private enum Authentication {
        NONE, TOKEN, JWT, COOKIE
    }

    /** The URL templates of the console's links; null where none is configured. */
    public record Links(@Nullable String trace, @Nullable String logs, @Nullable String migration) {}

    private final boolean hasTls;
    private final Links links;
    private final @Nullable ConsoleSessions sessions;
    private final Supplier<CompletableFuture<Void>> publishSignOuts;
    private final GuessLimit guesses;
    private final RequestBodies bodies = new RequestBodies(BODY_MILLIS);

    /**
     * @param sessions        null on a server without a token
     * @param publishSignOuts stores the sign-outs, and tells the other nodes
     */
    public SessionEndpoints(boolean hasTls, Links links, @Nullable ConsoleSessions sessions,
            Supplier<CompletableFuture<Void>> publishSignOuts, GuessLimit guesses) {
        this.publishSignOuts = publishSignOuts;
        this.guesses = guesses;
        this.hasTls = hasTls;
        this.links = links;
        this.sessions = sessions;
    }

    public void bind(ServerBuilder server, ServerMetrics metrics) {
        server.route().get(PATH).build(metrics.measured("v1_getSession", this::current));
        server.route().post(PATH).maxRequestLength(MAX_BODY_BYTES).build(metrics.measured("v1_signIn", this::receive));
        server.route().delete(PATH).build(metrics.measured("v1_signOut", this::signOut));
    }

    private HttpResponse signOut(ServiceRequestContext context, HttpRequest request) {
        Session caller = Session.of(context);
        HttpResponse response = withCookie(Answers.object(), request.headers(), "", Duration.ZERO);
        if (sessions == null || !sessions.end(request.headers())) {
            return response;
        }
        AuditEvent event = caller.event("sign-out", List.of(), null, "");
        // Repeating it with the ended session only retries the publication.
        CompletableFuture<Void> recorded = event.token() == null
                ? CompletableFuture.completedFuture(null)
                : caller.audit().finished(event, "ok");
        return HttpResponse.of(recorded.thenCombine(publishSignOuts.get(), (_, _) -> response));
    }

    private HttpResponse current(ServiceRequestContext context, HttpRequest request) {
        Session session = Session.of(context);
        return Answers.response(HttpStatus.OK,
                json(authentication(session.principal(), request.headers()), session.principal(), session.expiresAt()));
    }

    private Authentication authentication(Principal principal, RequestHeaders headers) {
        if (sessions == null) {
            return Authentication.NONE;
        }
        if (!AccessPolicy.hasCredentials(headers)) {
            return Authentication.COOKIE;
        }
        return principal.actor() == null ? Authentication.TOKEN : Authentication.JWT;
    }

    private HttpResponse receive(ServiceRequestContext context, HttpRequest request) {
        return HttpResponse.of(bodies.receive(context, request).thenApply(whole -> {
            try {
                return signIn(context, whole);
            } catch (ApiProblem problem) {
                if (problem.code() == ErrorCode.UNAUTHENTICATED || problem.code() == ErrorCode.FORBIDDEN) {
                    Session.of(context).recordDenial(problem.code(), problem.said());
                }
                return Answers.error(problem.code(), problem.said(), problem.allowed()).toHttpResponse();
            }
        }));
    }

    private HttpResponse signIn(ServiceRequestContext context, AggregatedHttpRequest request) {
        ConsoleSessions issuer = requireSessions(context, request.headers());
        JsonBody body = JsonBody.parse(request.content().array(), Set.of("actor", "token"));
        String actor = Bounds.text("actor", body.text("actor").strip(), 1, MAX_ACTOR_CHARS);
        Session caller = Session.of(context);
        String token = body.text("token").strip();
        ConsoleSessions.Issued issued = issuer.issue(actor, token);
        if (issued == null) {
            caller.recordDenial(WRONG_TOKEN.code(), WRONG_TOKEN.message());
            return guesses.refuse(Peer.of(context), token, WRONG_TOKEN,
                    sent -> Answers.error(sent.code(), sent.message(), sent.allowed()).toHttpResponse());
        }
        AccessPolicy.Denial denial = AccessPolicy.authorizeRole(issued.principal(), OperationClass.LISTING);
        if (denial != null) {
            throw new ApiProblem(denial.code(), denial.message(), denial.allowed(), null);
        }
        return HttpResponse.of(caller.audit()
                .finished(new AuditEvent(caller.address(), issued.principal().name(), actor, "sign-in", List.of(), ""),
                        "ok")
                .thenApply(_ -> withCookie(json(Authentication.COOKIE, issued.principal(), issued.expiresAt()),
                        request.headers(), issued.cookie(), ConsoleSessions.LIFETIME)));
    }

    /** Refuses a sign-in whose cookie later requests could not use. */
    private ConsoleSessions requireSessions(ServiceRequestContext context, RequestHeaders headers) {
        if (sessions == null) {
            throw new ApiProblem(ErrorCode.INVALID, "this server has no token, so it needs no sign-in", null, null);
        }
        if (hasTls && !context.sessionProtocol().isTls()) {
            throw new ApiProblem(ErrorCode.UNAUTHENTICATED, "tokens are accepted only over TLS", "https", null);
        }
        if (AccessPolicy.hasCredentials(headers)) {
            throw new ApiProblem(ErrorCode.INVALID,
                    "the request has an Authorization header, which would override the session",
                    "a proxy that removes the header, or sends a valid JWT in it", null);
        }
        return sessions;
    }

    /** Without a Path attribute, the browser limits the cookie to {@code /api/v1} below whatever prefix a proxy adds. */
    private HttpResponse withCookie(ObjectNode body, RequestHeaders request, String value, Duration lifetime) {
        boolean isSecure = hasTls || request.get(HttpHeaderNames.ORIGIN, "").startsWith("https:");
        Cookie cookie = Cookie.secureBuilder(ConsoleSessions.COOKIE, value).httpOnly(true).sameSite("Strict")
                .secure(isSecure).maxAge(lifetime.toSeconds()).build();
        return Answers.response(HttpStatus.OK, body).mapHeaders(headers -> headers.toBuilder().cookie(cookie).build());
    }

    private ObjectNode json(Authentication authentication, Principal principal, @Nullable Instant expiresAt) {
        ObjectNode body = Answers.object().put("authentication", ApiJson.name(authentication))
                .put("actor", principal.actor()).put("tokenName", principal.name())
                .put("role", principal.role().wireName())
                .put("tenant", principal.tenant()).put("expiresAt", expiresAt == null ? null : expiresAt.toString())
                .put("version", Version.CURRENT);
        body.putObject("links").put("trace", links.trace()).put("logs", links.logs())
                .put("migration", principal.tenant() == null ? links.migration() : null).removeNulls();
        return body.removeNulls();
    }
}
