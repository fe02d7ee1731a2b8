package io.holdfast.node.config;

import io.holdfast.config.ConfigException;
import io.holdfast.discovery.DiscoveryConfig;
import io.holdfast.seata.translation.TranslationOptions;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of the port for Seata's clients.
 *
 * @param advertised   the {@code HOST:PORT} by which clients know this server, with which its xids begin
 * @param predecessors the Seata servers that must not run while AT branches are accepted
 * @param registry     where this server registers; null for nowhere
 */
public record SeataConfig(int port, String advertised, TranslationOptions translation, List<URI> predecessors,
        @Nullable DiscoveryConfig registry) {

    /** Sets the registry without exposing its password in the process list. */
    public static final String REGISTRY_VARIABLE = "HOLDFAST_SEATA_REGISTRY";

    static final int DEFAULT_LOCK_WAIT_MILLIS = 100;
    /** An xid adds 20 characters, and XA allows it 64. */
    private static final int MAX_ADVERTISED_CHARS = 44;
    private static final Set<String> WILDCARDS = Set.of("0.0.0.0", "[::]");

    public SeataConfig {
        predecessors = List.copyOf(predecessors);
        for (URI predecessor : predecessors) {
            if (predecessor.getAuthority().equals(advertised)) {
                throw ConfigException.of(Setting.SEATA_PREDECESSORS, advertised, "the addresses of other servers");
            }
        }
    }

    /** @param given null to use the bind address */
    static String advertised(@Nullable String given, InetAddress listen, int port) {
        if (given == null && listen.isAnyLocalAddress()) {
            throw new ConfigException("seata.port requires seata.advertise (--seata-advertise) when the server binds to"
                    + " all addresses; allowed: the IP:PORT at which clients reach this server", Setting.SEATA_PORT);
        }
        String host = NetUtil.toAddressString(listen);
        String text = given != null ? given : (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
        String address = address(Setting.SEATA_ADVERTISE, text).getAuthority();
        if (address.length() > MAX_ADVERTISED_CHARS) {
            throw ConfigException.of(Setting.SEATA_ADVERTISE, text,
                    "at most " + MAX_ADVERTISED_CHARS + " characters, because it is part of each XA transaction id");
        }
        return address;
    }

    static URI address(Setting setting, String text) {
        try {
            URI address = new URI("tcp://" + text.strip());
            if (address.getHost() != null && !WILDCARDS.contains(address.getHost()) && address.getPort() > 0
                    && address.getPort() <= Character.MAX_VALUE
                    && text.strip().equals(address.getHost() + ":" + address.getPort())) {
                return address;
            }
        } catch (URISyntaxException e) {
            // Reported below, like any other malformed address.
        }
        throw ConfigException.of(setting, text, "HOST:PORT, such as 10.0.0.5:8091");
    }
}
