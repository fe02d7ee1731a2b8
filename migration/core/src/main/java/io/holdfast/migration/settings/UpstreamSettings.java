package io.holdfast.migration.settings;

import io.holdfast.api.Mode;
import io.holdfast.router.internal.dtm.Http;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An engine to which the rules can send traffic.
 *
 * @param name     identifies it in the rules and the journal
 * @param mode     the mode of the flows that use the Java router or the routing API
 * @param engines  the base URLs of its nodes, at least one
 * @param grpc     the configured gRPC addresses as {@code HOST:PORT}; empty if they have to be detected
 * @param ca       additional certificate authorities
 * @param tokenEnv the environment variable that holds its token; empty for none
 * @param flows    the paths of the first steps that belong to this service
 * @param optionsLength the length of dtm's column {@code options}, within which the proxy adds trace headers; 0 adds none
 */
public record UpstreamSettings(String name, Kind kind, Mode mode, List<String> engines, List<String> grpc,
        @Nullable Path ca, String tokenEnv, List<String> flows, int optionsLength) {

    /** The API through which an engine is queried. */
    public enum Kind {
        /** dtm's protocol, which Holdfast also serves. */
        DTM,
        /** Holdfast's native API. */
        HOLDFAST,
        /** Only dtm's {@code query} and {@code all} endpoints. */
        READING
    }

    public UpstreamSettings {
        engines = List.copyOf(engines);
        grpc = List.copyOf(grpc);
        flows = List.copyOf(flows);
    }

    /**
     * Returns the base URL of an engine from any address that its clients are configured with.
     *
     * @throws IllegalArgumentException if it is not an HTTP address
     */
    public static String baseUrl(String address) {
        return new Http(address.replaceFirst("/api/(dtmsvr|json-rpc|v1)/?$", ""), "").url();
    }

    /** Returns the base URL of the first node. */
    public String engine() {
        return engines.getFirst();
    }

    /** Returns whether the engine is behind a read-only adapter. */
    public boolean isReading() {
        return kind == Kind.READING;
    }
}
