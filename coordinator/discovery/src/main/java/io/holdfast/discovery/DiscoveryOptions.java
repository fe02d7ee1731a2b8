package io.holdfast.discovery;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The command-line options that select a registry. */
public final class DiscoveryOptions {

    /** The help text of {@code --discovery-endpoint}, for the commands that can register. */
    public static final String ENDPOINT_HELP = "Address to publish in the service registry (default: no registration).";

    @Option(names = "--discovery-driver", paramLabel = "NAME", description = "Service discovery convention: go-zero, kratos or spring-cloud.")
    private @Nullable String driver;

    @Option(names = "--discovery-target", paramLabel = "URL", description = "Service registry, such as etcd://HOST:PORT/NAME. Alternatively, set "
            + DiscoveryConfig.TARGET_VARIABLE + ".")
    private @Nullable String target;

    public @Nullable String driver() {
        return driver;
    }

    /** Returns the option or, without it, the environment variable. */
    public @Nullable String target() {
        String variable = System.getenv(DiscoveryConfig.TARGET_VARIABLE);
        return target != null || variable == null || variable.isEmpty() ? target : variable;
    }

    /** See {@link DiscoveryConfig#parse}. */
    public @Nullable DiscoveryConfig config(@Nullable String endpoint) {
        return DiscoveryConfig.parse(driver, target(), endpoint);
    }
}
