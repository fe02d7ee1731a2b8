package io.holdfast.migration.settings;

import io.holdfast.config.ConfigException;
import io.holdfast.config.tls.Trust;
import io.holdfast.router.engine.Engine;
import io.holdfast.router.internal.dtm.Http;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import javax.net.ssl.SSLContext;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/** The clients and credentials for one upstream. Thread-safe; the clients fail over between its nodes. */
public final class EngineAccess {

    private final UpstreamSettings settings;
    private final String token;
    private final @Nullable X509TrustManager trust;
    private final Http http;
    private final Engine engine;

    /** @throws ConfigException if the certificate authorities cannot be read or the token is malformed */
    public EngineAccess(UpstreamSettings settings, Function<String, @Nullable String> environment) {
        this.settings = settings;
        token = settings.tokenEnv().isEmpty()
                ? ""
                : Objects.requireNonNullElse(environment.apply(settings.tokenEnv()), "").strip();
        if (!token.matches("[ -~]*")) {
            throw new ConfigException(
                    settings.tokenEnv() + " is not a valid token; allowed: printable ASCII characters");
        }
        try {
            trust = Trust.beside(settings.ca());
        } catch (IOException e) {
            throw new ConfigException("the ca file " + settings.ca() + " of upstream " + settings.name()
                    + " cannot be used: " + e.getMessage());
        }
        SSLContext tls = trust == null ? null : Trust.context(trust);
        http = new Http(settings.engines(), token, tls);
        engine = switch (settings.kind()) {
            case DTM -> Engine.dtm(settings.engines(), token, tls);
            case HOLDFAST -> Engine.holdfast(settings.engines(), token, tls);
            case READING -> Engine.reading(settings.engines(), token, tls);
        };
    }

    /** Returns the upstream's section of {@code move.yaml}. */
    public UpstreamSettings settings() {
        return settings;
    }

    /** Returns the bearer token; empty for none. */
    public String token() {
        return token;
    }

    /** Returns the verifier of the engine's certificate; null for the JVM's trust store. */
    public @Nullable X509TrustManager trust() {
        return trust;
    }

    /** Returns the client for arbitrary requests. */
    public Http http() {
        return http;
    }

    /** Returns the clients of each node, without failover. */
    public List<EngineAccess> nodes() {
        return settings.engines().stream()
                .map(url -> new EngineAccess(new UpstreamSettings(settings.name(), settings.kind(), settings.mode(),
                        List.of(url), settings.grpc(), settings.ca(), settings.tokenEnv(), settings.flows(),
                        settings.optionsLength()),
                        name -> token))
                .toList();
    }

    /** Returns the client for the status of transactions. */
    public Engine engine() {
        return engine;
    }
}
