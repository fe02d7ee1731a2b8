package io.holdfast.node.config;

import io.holdfast.admission.address.AllowList;
import io.holdfast.admission.settings.EtcdSource;
import io.holdfast.admission.settings.FileSource;
import io.holdfast.admission.settings.SettingsSource;
import io.holdfast.auth.AccessToken;
import io.holdfast.auth.ListenAddress;
import io.holdfast.auth.TrustedNetworks;
import io.holdfast.config.ConfigException;
import io.holdfast.config.YamlField;
import io.holdfast.core.Limits;
import io.holdfast.discovery.DiscoveryConfig;
import io.holdfast.engine.EngineOptions.SnapshotOptions;
import io.holdfast.engine.Retention;
import io.holdfast.engine.dispatch.DispatchOptions;
import io.holdfast.etcd.EtcdAddress;
import io.holdfast.files.TextFile;
import io.holdfast.protocol.dtm.CallOrder;
import io.holdfast.seata.translation.DatabaseAliases;
import io.holdfast.seata.translation.TranslationOptions;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Builds a configuration: options of the command line override the file, the file overrides defaults. */
public final class ConfigLoader {

    /** Text that only a shell would expand: here it would become the name of a directory. */
    private static final Pattern FOR_A_SHELL = Pattern.compile("~.*|.*\\$\\{.*|(.*/)?\\$[A-Za-z_(].*");
    /** Other YAML tools read these digits as a different number. */
    private static final Pattern OCTAL = Pattern.compile("[+-]?0[0_]*[1-7]_*[0-7][0-7_]*");

    private final Map<Setting, YamlField> fields = new EnumMap<>(Setting.class);
    private final Map<Setting, List<String>> settings = new EnumMap<>(Setting.class);

    private ConfigLoader(Map<Setting, YamlField> file, Map<Setting, List<String>> options) {
        fields.putAll(file);
        options.forEach(
                (setting, values) -> fields.put(setting, YamlField.of(setting.instead(), setting.key(), values)));
        // A token or token file from the command line replaces both of those in the file.
        if (options.containsKey(Setting.TOKEN) != options.containsKey(Setting.TOKEN_FILE)) {
            fields.remove(options.containsKey(Setting.TOKEN) ? Setting.TOKEN_FILE : Setting.TOKEN);
        }
        fields.forEach(this::put);
    }

    private void put(Setting setting, YamlField field) {
        List<YamlField> items = field.isList() ? field.list() : List.of(field);
        for (YamlField item : items) {
            if (setting.form() instanceof Form.Whole && !item.isString() && OCTAL.matcher(item.text()).matches()) {
                throw item.error("YAML reads " + item.text() + " as octal; remove the leading 0");
            }
        }
        settings.put(setting, items.stream().map(YamlField::verbatim).toList());
    }

    /**
     * @param file    YAML; null for none
     * @param options by setting, in the same form as in the file
     * @throws ConfigException if anything is wrong; the message names the place
     */
    public static ServerConfig load(@Nullable Path file, Map<Setting, List<String>> options) {
        ConfigLoader loader = new ConfigLoader(file == null ? Map.of() : ConfigFile.read(file), options);
        try {
            return loader.build();
        } catch (ConfigException e) {
            YamlField wrong = e.setting() == null ? null : loader.fields.get(e.setting());
            throw wrong == null || wrong.location().isEmpty()
                    ? e
                    : new ConfigException(wrong.location() + ": " + e.getMessage());
        }
    }

    private ServerConfig build() {
        return new ServerConfig(path(Setting.DATA), text(Setting.LISTEN), (int) number(Setting.PORT), allow(), token(),
                tls(), flag(Setting.INSECURE), limits(), snapshots(), (int) number(Setting.MAX_REQUEST_BYTES),
                (int) number(Setting.DRAIN_MILLIS),
                settings.containsKey(Setting.BACKUP_DIRECTORY) ? path(Setting.BACKUP_DIRECTORY) : null, cluster(),
                workers(), flag(Setting.MUST_EXIST), discovery(), (int) number(Setting.DTM_GRPC_PORT),
                new DtmCalls((int) number(Setting.DTM_XA_REPEAT_MILLIS),
                        flag(Setting.DTM_SEQUENTIAL_CALLS) ? CallOrder.SEQUENTIAL : CallOrder.PARALLEL),
                trusted(), settingsSource(), console(), dispatch(), (int) number(Setting.QUEUE_DELAY_MILLIS), seata());
    }

    private @Nullable SeataConfig seata() {
        int port = (int) number(Setting.SEATA_PORT);
        if (port == 0) {
            if (!settings.containsKey(Setting.SEATA_PORT)) {
                haveAll(List.of(Setting.SEATA_ADVERTISE, Setting.SEATA_PORT));
                haveAll(List.of(Setting.SEATA_REGISTRY, Setting.SEATA_PORT));
            }
            return null;
        }
        String advertised = SeataConfig.advertised(confidential(Setting.SEATA_ADVERTISE),
                ListenAddress.resolve(Setting.LISTEN, text(Setting.LISTEN)), port);
        String registry = confidential(Setting.SEATA_REGISTRY);
        return new SeataConfig(port, advertised,
                new TranslationOptions(parsed(Setting.SEATA_RESOURCE_ALIASES, DatabaseAliases::parse),
                        (int) number(Setting.SEATA_LOCK_WAIT_MILLIS),
                        flag(Setting.SEATA_SEQUENTIAL_CALLS), flag(Setting.SEATA_REQUIRE_AGENT)),
                texts(Setting.SEATA_PREDECESSORS).stream()
                        .map(address -> SeataConfig.address(Setting.SEATA_PREDECESSORS, address)).toList(),
                registry == null ? null : DiscoveryConfig.ofSeata(Setting.SEATA_REGISTRY, registry, advertised));
    }

    private <T> T parsed(Setting list, Function<List<String>, T> parser) {
        try {
            return parser.apply(texts(list));
        } catch (IllegalArgumentException e) {
            throw new ConfigException(list.key() + ": " + e.getMessage(), list);
        }
    }

    private List<String> texts(Setting setting) {
        return settings.getOrDefault(setting, List.of());
    }

    private DispatchOptions dispatch() {
        return DispatchOptions.DEFAULT.withMaxInFlight((int) number(Setting.MAX_CALLS),
                (int) number(Setting.MAX_CALLS_PER_ENDPOINT));
    }

    private ConsoleConfig console() {
        return new ConsoleConfig(flag(Setting.CONSOLE), confidential(Setting.LINKS_TRACE),
                confidential(Setting.LINKS_LOGS), confidential(Setting.LINKS_MIGRATION));
    }

    private @Nullable SettingsSource settingsSource() {
        String location = confidential(Setting.SETTINGS);
        if (location == null) {
            return null;
        }
        if (!location.contains("://")) {
            return new FileSource(path(Setting.SETTINGS));
        }
        try {
            return new EtcdSource(EtcdAddress.parse(location, System::getenv));
        } catch (IllegalArgumentException e) {
            throw new ConfigException("settings: " + e.getMessage(), Setting.SETTINGS);
        }
    }

    private List<String> allow() {
        return settings.getOrDefault(Setting.ALLOW, AllowList.LOOPBACK);
    }

    private TrustedNetworks trusted() {
        return TrustedNetworks.parse(Setting.TRUSTED_NETWORKS, texts(Setting.TRUSTED_NETWORKS),
                flag(Setting.TRUSTED_PLAINTEXT));
    }

    private @Nullable ClusterConfig cluster() {
        ClusterConfig.Tls tls = clusterTls();
        if (tls != null && !settings.containsKey(Setting.CLUSTER_MEMBERS)) {
            throw new ConfigException("cluster.tls requires cluster.members",
                    Setting.CLUSTER_TLS_CERTIFICATE);
        }
        if (!haveAll(List.of(Setting.CLUSTER_NODE, Setting.CLUSTER_MEMBERS))) {
            return null;
        }
        return new ClusterConfig(text(Setting.CLUSTER_NODE),
                texts(Setting.CLUSTER_MEMBERS).stream().map(ClusterConfig.Member::parse).toList(),
                tls);
    }

    private ClusterConfig.@Nullable Tls clusterTls() {
        return haveAll(List.of(Setting.CLUSTER_TLS_CERTIFICATE, Setting.CLUSTER_TLS_KEY, Setting.CLUSTER_TLS_CA))
                ? new ClusterConfig.Tls(path(Setting.CLUSTER_TLS_CERTIFICATE), path(Setting.CLUSTER_TLS_KEY),
                        path(Setting.CLUSTER_TLS_CA))
                : null;
    }

    /** Whether settings that need each other are all given. */
    private boolean haveAll(List<Setting> together) {
        List<Setting> given = together.stream().filter(settings::containsKey).toList();
        if (given.isEmpty() || given.size() == together.size()) {
            return !given.isEmpty();
        }
        List<String> keys = together.stream().map(Setting::key).toList();
        throw new ConfigException(String.join(", ", keys.subList(0, keys.size() - 1)) + " and " + keys.getLast()
                + " must be set together; allowed: all or none", given.getFirst());
    }

    private @Nullable DiscoveryConfig discovery() {
        return DiscoveryConfig.parse(confidential(Setting.DISCOVERY_DRIVER), confidential(Setting.DISCOVERY_TARGET),
                confidential(Setting.DISCOVERY_ENDPOINT));
    }

    /** Returns an optional value that errors must not quote. */
    private @Nullable String confidential(Setting setting) {
        List<String> given = settings.get(setting);
        if (given != null && given.size() != 1) {
            throw ConfigException.of(setting, "[...]", "one value");
        }
        return given == null ? null : text(setting);
    }

    private WorkersConfig workers() {
        return new WorkersConfig(flag(Setting.WORKERS_REQUIRED), (int) number(Setting.WORKERS_LOCAL_MIN),
                (int) number(Setting.WORKERS_LOCAL_MAX), (int) number(Setting.WORKERS_LOCAL_SLOTS),
                flag(Setting.PAUSED), (int) number(Setting.WORKERS_ELSEWHERE_LEAST),
                (int) number(Setting.WORKERS_ELSEWHERE_MOST));
    }

    private Limits limits() {
        // The state is in the heap, so a limit above that would never be reached.
        long maxLiveBytes = settings.containsKey(Setting.MAX_LIVE_BYTES)
                ? number(Setting.MAX_LIVE_BYTES)
                : Math.min(Limits.DEFAULT.maxLiveBytes(), Runtime.getRuntime().maxMemory() / 2);
        return new Limits((int) number(Setting.MAX_UNFINISHED), maxLiveBytes, (int) number(Setting.MAX_BRANCHES),
                (int) number(Setting.MAX_FINISHED));
    }

    private SnapshotOptions snapshots() {
        SnapshotOptions defaults = settings.containsKey(Setting.CLUSTER_MEMBERS)
                ? SnapshotOptions.IN_GROUP
                : SnapshotOptions.DEFAULT;
        long bytes = settings.containsKey(Setting.SNAPSHOT_BYTES)
                ? number(Setting.SNAPSHOT_BYTES)
                : defaults.snapshotBytes();
        return new SnapshotOptions(bytes, defaults.snapshotEntries(),
                defaults.snapshotTransactions(),
                defaults.maxBacklog(),
                new Retention(number(Setting.RETENTION_CONFIRMED_MILLIS), number(Setting.RETENTION_CANCELLED_MILLIS),
                        number(Setting.RETENTION_SETTLED_MILLIS)),
                number(Setting.MIN_FREE_BYTES));
    }

    private @Nullable AccessToken token() {
        boolean isHere = settings.containsKey(Setting.TOKEN);
        if (isHere && settings.containsKey(Setting.TOKEN_FILE)) {
            throw new ConfigException("token and tokenFile are mutually exclusive; set only one of them",
                    Setting.TOKEN_FILE);
        }
        if (isHere) {
            return token(Setting.TOKEN, "",
                    String.join("\n", texts(Setting.TOKEN)));
        }
        if (!settings.containsKey(Setting.TOKEN_FILE)) {
            return null;
        }
        Path file = path(Setting.TOKEN_FILE);
        try {
            return token(Setting.TOKEN_FILE, file + ": ", TextFile.read(file));
        } catch (IOException e) {
            throw ConfigException.of(Setting.TOKEN_FILE, file, "a readable file (" + e.getMessage() + ")");
        }
    }

    private static AccessToken token(Setting setting, String where, String text) {
        try {
            return new AccessToken(text);
        } catch (ConfigException e) {
            throw new ConfigException(where + e.getMessage(), setting);
        }
    }

    private ServerConfig.@Nullable Tls tls() {
        return haveAll(List.of(Setting.TLS_CERTIFICATE, Setting.TLS_KEY))
                ? new ServerConfig.Tls(path(Setting.TLS_CERTIFICATE), path(Setting.TLS_KEY))
                : null;
    }

    private boolean flag(Setting setting) {
        String value = text(setting);
        return switch (value.strip().toLowerCase(Locale.ROOT)) {
            case "true", "yes", "on" -> true;
            case "false", "no", "off" -> false;
            default -> throw ConfigException.of(setting, value, "true, false");
        };
    }

    private String text(Setting setting) {
        List<String> given = settings.get(setting);
        if (given == null) {
            return setting.form().usual();
        }
        if (given.size() != 1) {
            throw ConfigException.of(setting, given, "one value");
        }
        return given.getFirst();
    }

    private Path path(Setting setting) {
        String value = text(setting);
        if (FOR_A_SHELL.matcher(value).matches()) {
            throw ConfigException.of(setting, value,
                    "a literal path (~ and variables are not expanded). If this is the actual file name, write ./"
                            + value);
        }
        try {
            return Path.of(value);
        } catch (InvalidPathException e) {
            throw ConfigException.of(setting, value, "a path (" + e.getReason() + ")");
        }
    }

    private long number(Setting setting) {
        Form.Whole whole = setting.whole();
        if (!settings.containsKey(setting)) {
            return whole.standard();
        }
        String value = text(setting);
        try {
            long number = whole.unit().read(value);
            if (whole.contains(number)) {
                return number;
            }
        } catch (NumberFormatException | ArithmeticException e) {
            // Reported below, like a number out of range.
        }
        throw ConfigException.of(setting, value, whole.allowed());
    }
}
