package io.holdfast.discovery;

import io.holdfast.config.ConfigException;
import io.holdfast.config.ConfigKey;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Validated discovery settings. Immutable. */
public final class DiscoveryConfig {

    /** Sets the target without exposing its password in the process list. */
    public static final String TARGET_VARIABLE = "HOLDFAST_DISCOVERY_TARGET";

    private static final Pattern KRATOS_ENDPOINT = Pattern.compile("(?:grpc|http)s?://([^?]*)(?:\\?isSecure=\\w+)?");
    private static final Set<String> WILDCARDS = Set.of("0.0.0.0", "[::]");

    final Driver driver;
    final RegistryTarget target;
    /** As they are published: URLs for Kratos, otherwise one {@code HOST:PORT}. Empty if the process does not register. */
    final List<String> endpoints;
    private final String targetText;

    private DiscoveryConfig(Driver driver, RegistryTarget target, String targetText, @Nullable String endpoint) {
        this.driver = driver;
        this.target = target;
        this.targetText = targetText;
        this.endpoints = endpoint == null ? List.of() : endpoints(this.driver, endpoint);
        if (endpoint != null && this.target.name().isEmpty()) {
            throw new ConfigException("discovery.endpoint requires a service name in discovery.target, such as "
                    + this.target + "/dtmservice");
        }
        if (this.driver != Driver.SPRING_CLOUD) {
            EtcdRegistry.validate(this.target);
        }
    }

    /**
     * Returns null if none of the values is set.
     *
     * @throws ConfigException if a value is invalid or missing
     */
    public static @Nullable DiscoveryConfig parse(@Nullable String driver, @Nullable String target,
            @Nullable String endpoint) {
        if (driver == null && target == null && endpoint == null) {
            return null;
        }
        if (driver == null || target == null) {
            throw new ConfigException("service discovery requires both discovery.driver (--discovery-driver) and"
                    + " discovery.target (--discovery-target or " + TARGET_VARIABLE + ")");
        }
        Driver parsed = Driver.parse(driver);
        return new DiscoveryConfig(parsed, RegistryTarget.parse(parsed, target), target, endpoint);
    }

    /**
     * The Nacos entry that Seata's clients look for, by default in the customary group SEATA_GROUP.
     *
     * @param setting named in errors
     * @throws ConfigException if the target is invalid
     */
    public static DiscoveryConfig ofSeata(ConfigKey setting, String target, String endpoint) {
        try {
            return new DiscoveryConfig(Driver.SPRING_CLOUD, RegistryTarget.parse(Driver.SPRING_CLOUD, target)
                    .withDefaults("seata-server", Map.of("group", "SEATA_GROUP", "cluster", "default")), target,
                    endpoint);
        } catch (ConfigException e) {
            throw new ConfigException(String.valueOf(e.getMessage()).replace("discovery.target", setting.key()),
                    setting);
        }
    }

    private static List<String> endpoints(Driver driver, String text) {
        if (driver != Driver.KRATOS) {
            requireReachable(text);
            return List.of(text);
        }
        List<String> urls = Stream.of(text.split(",", -1)).map(one -> one.contains("://") ? one : "grpc://" + one)
                .toList();
        for (String url : urls) {
            Matcher parts = KRATOS_ENDPOINT.matcher(url);
            requireReachable(parts.matches() ? parts.group(1) : url);
        }
        return urls;
    }

    private static void requireReachable(String authority) {
        if (ServiceEndpoint.parse(authority).filter(parsed -> !WILDCARDS.contains(parsed.host())).isEmpty()) {
            throw new ConfigException("discovery.endpoint is invalid; allowed: the HOST:PORT at which clients reach"
                    + " this process (no wildcard address), or for kratos a list such as grpc://HOST:PORT,http://HOST:PORT");
        }
    }

    /** Returns the options with which a child process resolves services alike. It also needs {@link #environment()}. */
    public List<String> arguments() {
        return List.of("--discovery-driver", driver.label);
    }

    /** Returns the variables for a child process. They can contain credentials. */
    public Map<String, String> environment() {
        return Map.of(TARGET_VARIABLE, targetText);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof DiscoveryConfig that && driver == that.driver && target.equals(that.target)
                && endpoints.equals(that.endpoints);
    }

    @Override
    public int hashCode() {
        return Objects.hash(driver, target, endpoints);
    }

    @Override
    public String toString() {
        return driver.label + " at " + target;
    }
}
