package io.holdfast.dtm.migration;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.server.ServerBuilder;
import io.holdfast.admission.address.AddressGuard;
import io.holdfast.admission.address.AddressRejected;
import io.holdfast.core.BranchSpec;
import io.holdfast.core.Payload;
import io.holdfast.dtm.format.DtmHttp;
import io.holdfast.dtm.store.DtmBegins;
import io.holdfast.dtm.store.DtmCallOrder;
import io.holdfast.dtm.store.DtmGidCase;
import io.holdfast.dtm.store.DtmGidExpiry;
import io.holdfast.dtm.store.StoredFlag;
import io.holdfast.engine.Retention;
import io.holdfast.ingress.http.Endpoints;
import io.holdfast.ingress.http.Entrance;
import io.holdfast.protocol.Answers;
import io.holdfast.protocol.dtm.DtmBody;
import io.holdfast.protocol.dtm.DtmGrpcRequests;
import io.holdfast.protocol.dtm.DtmProblem;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The operator endpoints that a migration from dtm uses. */
public final class MigrationEndpoints {

    private static final String PREFIX = "/api/v1/migration/";
    /** Each address may need a name lookup. */
    private static final int MAX_ADDRESSES = 1_000;

    private final Entrance entrance;
    private final DtmGidCase gids;
    private final AddressGuard guard;
    private final DtmImport imports;
    private final DtmOutcomes outcomes;
    private final DtmCallOrder callOrder;

    public MigrationEndpoints(Entrance entrance, DtmBegins begins, int maxBranches,
            Retention retention,
            DtmCallOrder callOrder) {
        this.outcomes = new DtmOutcomes(retention, begins.gids());
        this.callOrder = callOrder;
        this.imports = new DtmImport(begins, maxBranches);
        this.entrance = entrance;
        this.gids = begins.gids();
        this.guard = begins.guard();
    }

    /** Adds the endpoints to a server. */
    public void bind(ServerBuilder server) {
        Endpoints endpoints = new Endpoints(server, entrance, "migration_", DtmHttp::refusal);
        endpoints.post(PREFIX + "addresses", "addresses", this::checkAddresses);
        endpoints.post(PREFIX + "import", "import", request -> imports.run(request).thenApply(DtmHttp::response));
        endpoints.post(PREFIX + "outcomes", "outcomes", request -> outcomes.record(request).thenApply(DtmHttp::ok));
        endpoints.post(PREFIX + "call-order", "call_order", request -> store(request, "sequential", callOrder.flag()));
        endpoints.post(PREFIX + "gid-case", "gid_case", request -> store(request, "ignored", gids.flag()));
        endpoints.post(PREFIX + "gid-expiry", "gid_expiry",
                request -> DtmGidExpiry.store(request).thenApply(DtmHttp::ok));
    }

    private static CompletableFuture<AggregatedHttpResponse> store(Endpoints.Request request, String field,
            StoredFlag flag) throws DtmProblem {
        DtmBody body = DtmBody.parse(request.body());
        if (body.node(field) == null) {
            throw DtmProblem.field(field, "a missing value", "true or false");
        }
        return flag.store(request.coordinator(), body.flag(field))
                .thenApply(DtmHttp::response);
    }

    private CompletableFuture<AggregatedHttpResponse> checkAddresses(Endpoints.Request request) throws DtmProblem {
        Map<String, CompletableFuture<@Nullable AddressRejected>> checks = new LinkedHashMap<>();
        Map<String, CompletableFuture<Optional<String>>> lookups = new LinkedHashMap<>();
        for (JsonNode node : DtmBody.parse(request.body()).list("addresses", MAX_ADDRESSES)) {
            String address = DtmBody.text("addresses", node);
            lookups.put(address, guard.whyUnresolved(address));
            checks.put(address, guard.check("check",
                    List.of(new BranchSpec("01", DtmGrpcRequests.address(address), "", Payload.EMPTY))));
        }
        return CompletableFuture.allOf(
                Stream.concat(checks.values().stream(), lookups.values().stream()).toArray(CompletableFuture[]::new))
                .thenApply(done -> {
                    ObjectNode body = Answers.object();
                    ArrayNode rejected = body.putArray("rejected");
                    checks.forEach((address, check) -> {
                        AddressRejected rejection = check.join();
                        if (rejection != null) {
                            rejected.addObject().put("address", address).put("message", rejection.getMessage());
                        }
                    });
                    ArrayNode unresolved = body.putArray("unresolved");
                    lookups.forEach((address, lookup) -> lookup.join()
                            .ifPresent(
                                    reason -> unresolved.addObject().put("address", address).put("message", reason)));
                    return DtmHttp.ok(body);
                });
    }
}
