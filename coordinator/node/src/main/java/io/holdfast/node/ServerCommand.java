package io.holdfast.node;

import io.holdfast.admission.settings.SettingsReloader.InvalidSettingsException;
import io.holdfast.config.ConfigException;
import io.holdfast.discovery.DiscoveryOptions;
import io.holdfast.node.config.ConfigLoader;
import io.holdfast.node.config.SeataConfig;
import io.holdfast.node.config.ServerConfig;
import io.holdfast.node.config.Setting;
import io.holdfast.node.data.FirstStart;
import io.holdfast.runtime.process.OpenFiles;
import io.holdfast.runtime.process.OwnerOnly;
import io.holdfast.runtime.process.StandardStreams;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Runs a server until it is stopped. Exit codes: 0 stopped, 1 the engine or the port failed, 2 usage, 3 the machine lacks something. */
@Command(name = "server", description = "Runs a coordinator.", mixinStandardHelpOptions = true)
public final class ServerCommand implements Callable<Integer> {

    private static final Logger LOG = LoggerFactory.getLogger(ServerCommand.class);
    private static final int OK = 0;
    private static final int FAILED = 1;
    private static final int USAGE = 2;
    private static final int MACHINE_LACKS = 3;

    @Spec
    private @Nullable CommandSpec spec;

    @Option(names = "--data", paramLabel = "DIR", description = "Data directory (default: ./data).")
    private @Nullable String data;

    @Option(names = "--port", paramLabel = "PORT", description = "API port; 0 selects a free port (default: 36789).")
    private @Nullable String port;

    @Option(names = "--listen", paramLabel = "ADDRESS", description = "Bind address (default: 127.0.0.1). A non-loopback address requires a token and TLS.")
    private @Nullable String listen;

    @Option(names = "--dtm-grpc-port", paramLabel = "PORT", description = "Additional API port for dtm clients, which expect gRPC on 36790 (default: none).")
    private @Nullable String dtmGrpcPort;

    @Option(names = "--seata", paramLabel = "PORT", description = "Port for Seata's clients, which expect 8091 (default: none).")
    private @Nullable String seataPort;

    @Option(names = "--seata-advertise", paramLabel = "IP:PORT", description = "Address at which Seata's clients reach this server (default: the bind address).")
    private @Nullable String seataAdvertise;

    @Option(names = "--seata-registry", paramLabel = "URL", description = "Nacos registry for Seata's clients, such as nacos://HOST:PORT. Alternatively, set "
            + SeataConfig.REGISTRY_VARIABLE + ".")
    private @Nullable String seataRegistry;

    @Option(names = "--seata-predecessors", paramLabel = "HOST:PORT", split = ",", description = "Seata servers that must have stopped before AT branches are accepted.")
    private @Nullable List<String> seataPredecessors;

    @Option(names = "--config", paramLabel = "FILE", description = "YAML configuration file. Command-line options take precedence.")
    private @Nullable Path config;

    @Option(names = "--allow", paramLabel = "HOST-OR-CIDR", split = ",", description = "Participant hosts and networks that the server may call (default: loopback).")
    private @Nullable List<String> allow;

    @Option(names = "--token-file", paramLabel = "FILE", description = "File containing the token that clients must send. Alternatively, set HOLDFAST_TOKEN.")
    private @Nullable String tokenFile;

    @Option(names = "--trust", paramLabel = "CIDR", split = ",", description = "Client networks that may run transactions without a token (default: none).")
    private @Nullable List<String> trust;

    @Option(names = "--trust-plaintext", description = "Lets trusted networks connect to a TLS port without TLS.")
    private boolean trustPlaintext;

    @Option(names = "--tls-cert", paramLabel = "FILE", description = "Server certificate chain in PEM format.")
    private @Nullable String tlsCertificate;

    @Option(names = "--tls-key", paramLabel = "FILE", description = "Server private key in PEM format (PKCS#8 or PKCS#1).")
    private @Nullable String tlsKey;

    @Option(names = "--settings", paramLabel = "SOURCE", description = "File or etcd://HOST:PORT[/KEY] with tenants, tokens, flow rules and the schedule.")
    private @Nullable String settingsSource;

    @Option(names = "--backups", paramLabel = "DIR", description = "Backup directory. Required for online backups.")
    private @Nullable String backups;

    @Option(names = "--insecure", description = "Allows binding to a non-loopback address without TLS.")
    private boolean insecure;

    @Option(names = "--node", paramLabel = "ID", description = "ID of this server in cluster.members.")
    private @Nullable String node;

    @Option(names = "--paused", description = "Suspends all participant calls.")
    private boolean paused;

    @Mixin
    private DiscoveryOptions registry = new DiscoveryOptions();

    @Option(names = "--discovery-endpoint", paramLabel = "HOST:PORT", description = DiscoveryOptions.ENDPOINT_HELP)
    private @Nullable String discoveryEndpoint;

    private final EngineStarter engine;
    private final Class<?> main;

    /** @param main has the command {@code worker}, which the server starts as a process if configured */
    public ServerCommand(EngineStarter engine, Class<?> main) {
        this.engine = engine;
        this.main = main;
    }

    @Override
    public Integer call() {
        StandardStreams.neverBlock();
        ServerConfig settings;
        try {
            settings = ConfigLoader.load(config, options());
        } catch (ConfigException e) {
            return complain(USAGE, e.getMessage());
        }
        OwnerOnly.fromNowOn();
        FirstStart first = new FirstStart(settings.data());
        // A node that has lost its store copies one from its cluster.
        boolean canRejoin = settings.cluster() != null && settings.cluster().members().size() > 1;
        if (first.isEmpty() && (settings.mustExist() ? !first.isPermitted() : !canRejoin && first.replacesAStore())) {
            return complain(MACHINE_LACKS, first.refusal());
        }
        try {
            Files.createDirectories(settings.data());
        } catch (IOException e) {
            return complain(MACHINE_LACKS, "the data directory " + settings.data() + " cannot be created (" + e
                    + "): specify another directory with --data");
        }
        if (!Files.isWritable(settings.data())) {
            return complain(MACHINE_LACKS, "the data directory " + settings.data()
                    + " is not writable: change its owner or specify another directory with --data");
        }
        if (first.isEmpty()) {
            LOG.atWarn().addKeyValue("data", settings.data().toAbsolutePath().normalize())
                    .log("creating a new, empty store: the data directory is empty");
        }
        return run(settings);
    }

    private Map<Setting, List<String>> options() {
        Map<Setting, List<String>> options = new EnumMap<>(Setting.class);
        put(options, Setting.DATA, data);
        put(options, Setting.SETTINGS, settingsSource);
        put(options, Setting.PORT, port);
        put(options, Setting.LISTEN, listen);
        put(options, Setting.DTM_GRPC_PORT, dtmGrpcPort);
        put(options, Setting.SEATA_PORT, seataPort);
        put(options, Setting.SEATA_ADVERTISE, seataAdvertise);
        put(options, Setting.SEATA_REGISTRY, seataRegistry());
        if (seataPredecessors != null) {
            options.put(Setting.SEATA_PREDECESSORS, seataPredecessors);
        }
        put(options, Setting.TLS_CERTIFICATE, tlsCertificate);
        put(options, Setting.TLS_KEY, tlsKey);
        put(options, Setting.BACKUP_DIRECTORY, backups);
        put(options, Setting.INSECURE, insecure ? "true" : null);
        put(options, Setting.PAUSED, paused ? "true" : null);
        put(options, Setting.CLUSTER_NODE, node);
        put(options, Setting.DISCOVERY_DRIVER, registry.driver());
        put(options, Setting.DISCOVERY_TARGET, registry.target());
        put(options, Setting.DISCOVERY_ENDPOINT, discoveryEndpoint);
        if (tokenFile == null) {
            put(options, Setting.TOKEN, System.getenv("HOLDFAST_TOKEN"));
        } else {
            put(options, Setting.TOKEN_FILE, tokenFile);
        }
        put(options, Setting.TRUSTED_PLAINTEXT, trustPlaintext ? "true" : null);
        if (trust != null) {
            options.put(Setting.TRUSTED_NETWORKS, trust);
        }
        if (allow != null) {
            options.put(Setting.ALLOW, allow);
        }
        return options;
    }

    private @Nullable String seataRegistry() {
        String variable = System.getenv(SeataConfig.REGISTRY_VARIABLE);
        return seataRegistry != null || variable == null || variable.isEmpty() ? seataRegistry : variable;
    }

    private static void put(Map<Setting, List<String>> options, Setting setting, @Nullable String value) {
        if (value != null) {
            options.put(setting, List.of(value));
        }
    }

    private int run(ServerConfig settings) {
        OpenFiles files = OpenFiles.ofThisProcess();
        if (files.allowed() < OpenFiles.LEAST) {
            return complain(MACHINE_LACKS,
                    "the open file limit is " + files.allowed() + ", but at least " + OpenFiles.LEAST + " is required ("
                            + OpenFiles.ENOUGH + " recommended): raise ulimit -n, or LimitNOFILE under systemd");
        }
        if (files.areFew()) {
            LOG.atWarn().addKeyValue("openFiles", files.allowed()).addKeyValue("connections", files.connections())
                    .addKeyValue("calls", files.calls())
                    .log("the open file limit is low, which restricts concurrent connections and calls:"
                            + " raise ulimit -n to " + OpenFiles.ENOUGH);
        }
        try {
            new Node(settings, () -> ConfigLoader.load(config, options()), engine, main).run(commandLine().getOut());
            return OK;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return OK;
        } catch (InvalidSettingsException | Node.MissingSettingsException e) {
            return complain(USAGE, e.getMessage());
        } catch (Node.EngineFailedException e) {
            for (Throwable closing : e.getSuppressed()) {
                LOG.atError().setCause(closing).log("the server did not close cleanly");
            }
            return complain(FAILED, e.getMessage());
        } catch (Exception e) {
            LOG.atError().setCause(e).log("the server failed");
            return complain(FAILED, e.getMessage() == null ? e.toString() : e.getMessage());
        }
    }

    private int complain(int exitCode, @Nullable String message) {
        PrintWriter err = commandLine().getErr();
        err.println("holdfast server: " + message);
        err.flush();
        return exitCode;
    }

    private CommandLine commandLine() {
        return Objects.requireNonNull(spec, "picocli sets the spec before it calls").commandLine();
    }
}
