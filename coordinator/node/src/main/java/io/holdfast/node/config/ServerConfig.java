package io.holdfast.node.config;

import io.holdfast.admission.address.AllowList;
import io.holdfast.admission.settings.SettingsSource;
import io.holdfast.auth.AccessToken;
import io.holdfast.auth.ListenAddress;
import io.holdfast.auth.TrustedNetworks;
import io.holdfast.config.ConfigException;
import io.holdfast.core.Limits;
import io.holdfast.discovery.DiscoveryConfig;
import io.holdfast.engine.EngineOptions.SnapshotOptions;
import io.holdfast.engine.dispatch.DispatchOptions;
import io.holdfast.engine.operations.Bounds;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The whole configuration of a server. Immutable and valid.
 *
 * @param data            directory of the store
 * @param listen          address to bind; other addresses than loopback need a token and, unless {@code insecure}, TLS
 * @param port            0 for any free port
 * @param allow           hosts, addresses and CIDR blocks of the participants that may be called
 * @param token           that clients have to send; null for none
 * @param tls             certificate and key; null for plain text
 * @param insecure        whether other addresses than loopback may be used without TLS
 * @param limits          limits of the state
 * @param snapshots       when snapshots are taken, and how long the archive keeps transactions
 * @param maxRequestBytes limit for the body of one request
 * @param drainMillis     how long a stop waits for requests in progress
 * @param backups         directory for backups; null if none may be taken
 * @param cluster         the group of this server; null for a single server
 * @param workers         the workers that call participants
 * @param mustExist       whether the store has to exist already
 * @param discovery       the service registry; null for none
 * @param dtmGrpcPort     a second port; 0 for none
 * @param dtmCalls        how the participants of dtm's clients are called
 * @param trusted         the networks that may run transactions without the token
 * @param settings        the source of the run-time settings; null for none
 * @param console         the web console
 * @param dispatch        limits of the calls to participants
 * @param queueDelayMillis the target of overload control; 0 disables it
 * @param seata           the port for Seata's clients; null for none
 */
public record ServerConfig(Path data, String listen, int port, List<String> allow, @Nullable AccessToken token,
        @Nullable Tls tls, boolean insecure, Limits limits, SnapshotOptions snapshots, int maxRequestBytes,
        int drainMillis,
        @Nullable Path backups, @Nullable ClusterConfig cluster, WorkersConfig workers, boolean mustExist,
        @Nullable DiscoveryConfig discovery,
        int dtmGrpcPort, DtmCalls dtmCalls, TrustedNetworks trusted, @Nullable SettingsSource settings,
        ConsoleConfig console, DispatchOptions dispatch, int queueDelayMillis, @Nullable SeataConfig seata) {

    public static final int DEFAULT_PORT = 36_789;
    public static final int DEFAULT_MAX_REQUEST_BYTES = Bounds.DEFAULT_MAX_REQUEST_BYTES;
    public static final int DEFAULT_DRAIN_MILLIS = 10_000;
    /** A few seconds of peak load. The archive answers for older transactions. */
    static final int DEFAULT_MAX_FINISHED = 50_000;
    public static final int DEFAULT_QUEUE_DELAY_MILLIS = 100;

    public ServerConfig {
        allow = List.copyOf(allow);
        if (dtmGrpcPort != 0 && dtmGrpcPort == port) {
            throw ConfigException.of(Setting.DTM_GRPC_PORT, dtmGrpcPort,
                    "a value different from port, which already serves gRPC");
        }
        if (seata != null && (seata.port() == port || seata.port() == dtmGrpcPort)) {
            throw ConfigException.of(Setting.SEATA_PORT, seata.port(), "a port that the server does not use otherwise");
        }
        try {
            AllowList.parse(allow);
        } catch (IllegalArgumentException e) {
            throw new ConfigException(String.valueOf(e.getMessage()), Setting.ALLOW);
        }
        if (cluster != null) {
            requireFit(cluster, listen, port, tls, insecure);
        }
        if (workers.startsLocal() && tls != null) {
            throw ConfigException.of(Setting.WORKERS_LOCAL_MAX, workers.mostLocal(),
                    "0 when tls.certificate is set, because local workers connect without TLS");
        }
        trusted.requireToken(Setting.TRUSTED_NETWORKS, token);
        ListenAddress.requireProtected(Setting.LISTEN, listen, token, tls != null || insecure);
    }

    /** With a store that may be new, and one port. */
    public ServerConfig(Path data, String listen, int port, List<String> allow, @Nullable AccessToken token,
            @Nullable Tls tls, boolean insecure, Limits limits, SnapshotOptions snapshots, int maxRequestBytes,
            int drainMillis,
            @Nullable Path backups, @Nullable ClusterConfig cluster, WorkersConfig workers) {
        this(data, listen, port, allow, token, tls, insecure, limits, snapshots, maxRequestBytes, drainMillis, backups,
                cluster,
                workers, false, null, 0, DtmCalls.DEFAULT, TrustedNetworks.NONE, null, ConsoleConfig.DEFAULT,
                DispatchOptions.DEFAULT, DEFAULT_QUEUE_DELAY_MILLIS, null);
    }

    private static void requireFit(ClusterConfig cluster, String listen, int port, @Nullable Tls tls,
            boolean insecure) {
        ClusterConfig.Member self = cluster.self();
        if (self.api().getPort() != port) {
            throw ConfigException.of(Setting.PORT, port,
                    self.api().getPort() + ", the port that " + Setting.CLUSTER_MEMBERS.key() + " lists for "
                            + self.id() + ", because the other nodes forward requests to it");
        }
        if ("https".equals(self.api().getScheme()) != (tls != null)) {
            throw ConfigException.of(Setting.CLUSTER_MEMBERS, self.api(),
                    (tls == null ? "http" : "https") + " for " + self.id() + ", to match the tls.certificate setting");
        }
        if (!isLoopback(self.logHost()) && cluster.tls() == null && !insecure) {
            throw ConfigException.of(Setting.CLUSTER_MEMBERS, self.log(),
                    "a loopback Raft address, unless cluster.tls is configured or --insecure is set because"
                            + " the network encrypts traffic and restricts access");
        }
        if (addressOf(listen).isLoopbackAddress() && !isLoopback(self.api().getHost())) {
            throw ConfigException.of(Setting.LISTEN, listen,
                    "an address on which the other nodes can reach " + self.api());
        }
    }

    /** An unresolvable name is that of another machine. */
    private static boolean isLoopback(String host) {
        try {
            return InetAddress.getByName(host).isLoopbackAddress();
        } catch (UnknownHostException e) {
            return false;
        }
    }

    /** Whether the two differ only in what a running server can replace: tokens, and the paths of the certificate and its key. */
    public boolean differsInSecretsOnly(ServerConfig other) {
        return (token == null) == (other.token == null) && (tls == null) == (other.tls == null)
                && new ServerConfig(other.data, other.listen, other.port, other.allow, token, tls, other.insecure,
                        other.limits, other.snapshots, other.maxRequestBytes, other.drainMillis, other.backups,
                        other.cluster, other.workers, other.mustExist, other.discovery, other.dtmGrpcPort,
                        other.dtmCalls,
                        other.trusted, other.settings, other.console, other.dispatch, other.queueDelayMillis,
                        other.seata)
                        .equals(this);
    }

    /** The address to bind. */
    public InetAddress listenAddress() {
        return addressOf(listen);
    }

    private static InetAddress addressOf(String listen) {
        return ListenAddress.resolve(Setting.LISTEN, listen);
    }

    /**
     * The files with the server's certificate and key.
     *
     * @param certificate chain of certificates in PEM
     * @param key         its key in PEM, in PKCS#8 or PKCS#1
     */
    public record Tls(Path certificate, Path key) {
        private static final IdentityFiles FILES = new IdentityFiles(Setting.TLS_CERTIFICATE, Setting.TLS_KEY);

        public Tls {
            FILES.read(certificate, key);
        }
    }
}
