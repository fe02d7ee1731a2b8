package io.holdfast.examples.gateway;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.server.Server;
import io.holdfast.examples.fault.FaultCounts;
import io.holdfast.examples.journal.OrderStatus;
import io.holdfast.examples.market.Catalogue;
import io.holdfast.examples.market.OrderRequest;
import io.holdfast.examples.participant.Replies;
import io.holdfast.examples.tenant.Tenant;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * The gateway's interface.
 *
 * <pre>
 * POST /orders an {@link OrderRequest}; can be repeated safely GET /orders/by-request/{id} its outcome
 * </pre>
 *
 * Both answer {@code {"requestId","gid","outcome","reason"}}: 200 and {@code CONFIRMED}; 409 and {@code REJECTED} to the POST, 200 to the
 * GET; 504 and {@code UNKNOWN} to the POST, 202 to the GET, if the outcome is not known yet. The GET answers 404 if the request never
 * became an order. The POST answers 503 if the gateway is at capacity and nothing was done, and 400 to an invalid order.
 */
final class GatewayServer {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration LONGEST_REQUEST = Duration.ofSeconds(100);
    /** A second. All customers share one connection, and each resets its stream when it has waited for too long. */
    private static final int MOST_RESETS = 10_000;

    private final OrderIntake intake;
    private final Catalogue catalogue;
    private final FaultCounts counts;
    private final Predicate<Tenant> isServed;

    GatewayServer(OrderIntake intake, Catalogue catalogue, FaultCounts counts, Predicate<Tenant> isServed) {
        this.intake = intake;
        this.catalogue = catalogue;
        this.counts = counts;
        this.isServed = isServed;
    }

    /** Listens on the loopback interface; 0 chooses any free port. */
    Server start(int port) {
        Server server = Server.builder().http(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
                .requestTimeout(LONGEST_REQUEST).http2MaxResetFramesPerWindow(MOST_RESETS, 1).disableServerHeader()
                .disableDateHeader()
                .service("/faults", (context, request) -> HttpResponse.of(MediaType.JSON_UTF_8, Replies.json(counts)))
                .route().post("/orders")
                .build((context, request) -> HttpResponse
                        .of(request.aggregate().thenCompose(body -> place(body.content().array()))))
                .route().get("/orders/by-request/{id}")
                .build((context, request) -> HttpResponse.of(lookUp(String.valueOf(context.pathParam("id")))))
                .build();
        server.start().join();
        return server;
    }

    private CompletableFuture<HttpResponse> place(byte[] body) {
        OrderRequest request;
        try {
            request = OrderRequest.fromJson(body);
            requireTenant(request.requestId());
        } catch (IOException | IllegalArgumentException e) {
            return done(error(HttpStatus.BAD_REQUEST, "invalid", String.valueOf(e.getMessage())));
        }
        if (!catalogue.hasSku(request.skuId())) {
            return done(error(HttpStatus.BAD_REQUEST, "invalid", "skuId=" + request.skuId() + " is not on sale"));
        }
        return intake.place(request).map(outcome -> outcome.thenApply(known -> placed(request.requestId(), known)))
                .orElseGet(() -> done(error(HttpStatus.SERVICE_UNAVAILABLE, "overloaded",
                        intake.concurrencyLimit() + " orders are in progress; this order was not accepted")));
    }

    private void requireTenant(String requestId) {
        if (!isServed.test(Tenant.of(requestId))) {
            throw new IllegalArgumentException("requestId=" + requestId
                    + ", allowed: the prefix of a declared tenant, or none in a run without tenants");
        }
    }

    private static HttpResponse placed(String requestId, Outcome outcome) {
        return reply(requestId, outcome, switch (outcome.status()) {
            case CONFIRMED -> HttpStatus.OK;
            case REJECTED -> HttpStatus.CONFLICT;
            // Not 503, which means that nothing was done.
            case UNKNOWN -> HttpStatus.GATEWAY_TIMEOUT;
        });
    }

    private CompletableFuture<HttpResponse> lookUp(String requestId) {
        try {
            OrderRequest.requireRequestId(requestId);
            requireTenant(requestId);
        } catch (IllegalArgumentException e) {
            return done(error(HttpStatus.BAD_REQUEST, "invalid", String.valueOf(e.getMessage())));
        }
        return intake.lookUp(requestId).thenApply(outcome -> outcome.map(known -> found(requestId, known))
                .orElseGet(() -> error(HttpStatus.NOT_FOUND, "not_found",
                        "no order exists for requestId=" + requestId)));
    }

    private static HttpResponse found(String requestId, Outcome outcome) {
        return reply(requestId, outcome,
                outcome.status() == OrderStatus.UNKNOWN ? HttpStatus.ACCEPTED : HttpStatus.OK);
    }

    private static CompletableFuture<HttpResponse> done(HttpResponse response) {
        return CompletableFuture.completedFuture(response);
    }

    private static HttpResponse reply(String requestId, Outcome outcome, HttpStatus status) {
        ObjectNode body = JSON.createObjectNode().put("requestId", requestId).put("gid", OrderIntake.gidOf(requestId))
                .put("outcome", outcome.status().name()).put("reason", outcome.reason());
        return HttpResponse.of(status, MediaType.JSON_UTF_8, body.toString());
    }

    private static HttpResponse error(HttpStatus status, String code, String message) {
        return HttpResponse.of(status, MediaType.JSON_UTF_8,
                JSON.createObjectNode().put("code", code).put("message", message).toString());
    }
}
