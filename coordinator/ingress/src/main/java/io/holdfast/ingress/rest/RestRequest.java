package io.holdfast.ingress.rest;

import com.linecorp.armeria.common.QueryParams;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.holdfast.admission.access.RedactedView;
import io.holdfast.auth.Principal;
import io.holdfast.engine.Coordinator;
import io.holdfast.ingress.http.Endpoints;
import io.holdfast.ingress.view.LockViews;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** A received request with its body. */
record RestRequest(Endpoints.Request received) {

    Coordinator coordinator() {
        return received.coordinator();
    }

    Principal caller() {
        return received.session().principal();
    }

    /** Shows row locks as far as the caller may see them. */
    LockViews lockViews() {
        return new LockViews(RedactedView.seesBusinessData(caller()));
    }

    RequestHeaders headers() {
        return received.headers();
    }

    byte[] body() {
        return received.body();
    }

    /** Builds small answers. */
    Executor loop() {
        return received.loop();
    }

    /** Builds large answers. */
    Executor readers() {
        return received.readers();
    }

    String gid() {
        ServiceRequestContext route = received.route();
        return route == null
                ? Objects.requireNonNull(received.parameter(), "the path has it")
                : NamedGid.of(route);
    }

    String path(String name) {
        ServiceRequestContext route = Objects.requireNonNull(received.route(), "a direct path has only a gid");
        return Objects.requireNonNull(route.pathParam(name), "the route has it");
    }

    /** Completes when the request is answered or its client has left; null on the fast path. */
    @Nullable
    CompletionStage<?> ended() {
        ServiceRequestContext route = received.route();
        return route == null ? null : route.log().whenComplete();
    }

    /** Rejects parameters other than these. */
    QueryFields query(String... known) {
        return query(Set.of(known), Set.of());
    }

    QueryFields query(Set<String> known, Set<String> repeatable) {
        ServiceRequestContext route = received.route();
        return new QueryFields(route == null ? QueryParams.of() : NamedGid.others(route), known, repeatable);
    }
}
