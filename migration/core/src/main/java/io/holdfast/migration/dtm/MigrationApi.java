package io.holdfast.migration.dtm;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import io.holdfast.migration.json.JsonCodec;
import io.holdfast.router.engine.EngineException;
import io.holdfast.router.internal.dtm.DtmClient;
import io.holdfast.router.internal.dtm.Http;
import io.holdfast.router.internal.json.Json;
import java.io.IOException;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The endpoints with which a Holdfast server takes over from another engine. They require its token. Thread-safe. */
public record MigrationApi(Http http) {

    private static final String MIGRATION = "/api/v1/migration/";
    /** The most addresses that the server checks in one request. */
    public static final int MAX_ADDRESSES = 1_000;

    @JsonNaming(SnakeCaseStrategy.class)
    record Import(JsonNode transaction, JsonNode branches, String sourceTime, boolean dryRun) {}

    record Addresses(List<Rejection> rejected, List<Rejection> unresolved) {}

    /** An address that the server cannot call, with the reason. */
    public record Rejection(String address, String message) {}

    public MigrationApi(DtmClient holdfast) {
        this(holdfast.http());
    }

    /** Returns the addresses that name a service without an instance. */
    public List<Rejection> unresolvedAddresses(Collection<String> addresses) throws EngineException {
        return read(migration("addresses", Map.of("addresses", addresses)), Addresses.class).unresolved();
    }

    /** Returns the participant addresses that a Holdfast server would reject, each with the reason. */
    public Map<String, String> rejectedAddresses(Collection<String> addresses) throws EngineException {
        List<String> all = addresses.stream().distinct().toList();
        Map<String, String> rejected = new LinkedHashMap<>();
        for (int from = 0; from < all.size(); from += MAX_ADDRESSES) {
            Http.Answer response = migration("addresses",
                    Map.of("addresses", all.subList(from, Math.min(all.size(), from + MAX_ADDRESSES))));
            read(response, Addresses.class)
                    .rejected().forEach(one -> rejected.put(one.address(), one.message()));
        }
        return rejected;
    }

    /** Makes a dry run of {@link #importTransaction}, and returns the reason if Holdfast rejects it. */
    public Optional<String> importRejection(DtmSnapshot snapshot) throws EngineException {
        Http.Answer response = sendImport(snapshot, true);
        if (response.status() / 100 == 4) {
            return Optional.of(Json.text(response.json(), "message"));
        }
        http.successful(response);
        return Optional.empty();
    }

    /** Makes Holdfast continue a transaction of another engine. Atomic and idempotent. */
    public void importTransaction(DtmSnapshot snapshot) throws EngineException {
        http.successful(sendImport(snapshot, false));
    }

    /** Makes Holdfast record outcomes of another engine. Idempotent. */
    public DtmOutcome.Receipt recordOutcomes(List<DtmOutcome> outcomes, boolean isDryRun) throws EngineException {
        Http.Answer response = migration("outcomes", Map.of("transactions", outcomes, "dry_run", isDryRun));
        return read(response, DtmOutcome.Receipt.class);
    }

    /** Makes Holdfast reject workflow gids that a source may have forgotten. Returns the expiry that applies. */
    public GidExpiry storeGidExpiry(String source, GidExpiry expiry) throws EngineException {
        Http.Answer response = migration("gid-expiry",
                Map.of("source", source, "seconds", expiry.seconds(), "estimate", expiry.estimate()));
        return read(response, GidExpiry.class);
    }

    /** Makes Holdfast admit only one spelling of each gid. */
    public void ignoreGidCase() throws EngineException {
        http.successful(migration("gid-case", Map.of("ignored", true)));
    }

    private Http.Answer sendImport(DtmSnapshot snapshot, boolean isDryRun) throws EngineException {
        return migration("import", new Import(snapshot.json().transaction(), snapshot.json().branches(),
                Instant.ofEpochMilli(snapshot.atMillis()).toString(), isDryRun));
    }

    private Http.Answer migration(String endpoint, Object request) throws EngineException {
        String path = MIGRATION + endpoint;
        Http.Answer response = http.postJson(path, JsonCodec.write(request));
        if (response.status() == 404) {
            throw new EngineException(
                    http.url() + " does not serve " + path
                            + ": the new engine must be a Holdfast server of this release");
        }
        return response;
    }

    /** Reads a successful response of any endpoint of the server. */
    public <T extends Record> T read(Http.Answer response, Class<T> type) throws EngineException {
        try {
            return JsonCodec.read(http.successful(response).text(), type);
        } catch (IOException e) {
            throw new EngineException("invalid response from " + http.url() + ": " + e.getMessage(), e);
        }
    }
}
