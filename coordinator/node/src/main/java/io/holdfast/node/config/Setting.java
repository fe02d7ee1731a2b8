package io.holdfast.node.config;

import io.holdfast.config.ConfigKey;
import io.holdfast.core.Limits;
import io.holdfast.engine.EngineOptions.SnapshotOptions;
import io.holdfast.engine.Retention;
import io.holdfast.engine.dispatch.DispatchOptions;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Every setting: its key, its allowed values and its meaning. {@code docs/reference/configuration.md} is generated from it. */
public enum Setting implements ConfigKey {
    DATA("data", new Form.Place("./data"),
            "Data directory, which contains the log and the store. Use a dedicated disk.", "--data"),
    LISTEN("listen", new Form.Text("127.0.0.1"),
            "Bind address. A non-loopback address requires a token and, unless `insecure` is set, TLS.",
            "--listen"),
    PORT("port", Form.count(ServerConfig.DEFAULT_PORT, 0, 65_535), "API port. 0 selects a free port.",
            "--port"),
    DTM_GRPC_PORT("dtm.grpcPort", Form.count(0, 0, 65_535),
            "Additional port that serves the same API. dtm clients expect gRPC on 36790. 0 disables it.",
            "--dtm-grpc-port"),
    DTM_XA_REPEAT_MILLIS("dtm.xaRepeatMillis", Form.millis(DtmCalls.DEFAULT.xaRepeatMillis(), 0, 60_000),
            "Delay after which each acknowledged XA commit or rollback of a dtm client is sent once more. XA steps of workflows wait that long instead. The Go client needs it on"
                    + " MariaDB and on MySQL before 8.0.29. 0 disables it."),
    DTM_SEQUENTIAL_CALLS("dtm.sequentialCalls", new Form.Flag(true),
            "Calls TCC branches and topic subscribers of dtm's clients one at a time, as dtm does. Disable it only if they are independent."),
    SEATA_PORT("seata.port", Form.count(0, 0, 65_535),
            "Port for [Seata's clients](seata.md), which expect 8091. It has neither a token nor TLS, and accepts only"
                    + " loopback and `trustedNetworks`. 0 disables it.",
            "--seata"),
    SEATA_ADVERTISE("seata.advertise", new Form.Text(""),
            "`IP:PORT` at which Seata's clients reach this server. The default is the bind address, unless that is a wildcard.",
            "--seata-advertise"),
    SEATA_REGISTRY("seata.registry", new Form.Text(""),
            "Nacos registry in which the server publishes `seata.advertise`, such as `nacos://HOST:PORT`."
                    + " `HOLDFAST_SEATA_REGISTRY` also sets it.",
            "--seata-registry"),
    SEATA_PREDECESSORS("seata.predecessors", new Form.Texts(""),
            "`HOST:PORT` of each Seata server that Holdfast replaces. AT branches are refused while one of them accepts connections.",
            "--seata-predecessors"),
    SEATA_RESOURCE_ALIASES("seata.resourceAliases", new Form.Texts(""),
            "Databases that clients reach under several addresses, which then share row locks. Each entry has the URLs of one"
                    + " database, separated by spaces."),
    SEATA_LOCK_WAIT_MILLIS("seata.lockWaitMillis", Form.millis(SeataConfig.DEFAULT_LOCK_WAIT_MILLIS, 0, 5_000),
            "Maximum time that one request waits in the queue of a row lock. By default, a client repeats it 30 times."),
    SEATA_SEQUENTIAL_CALLS("seata.sequentialCalls", new Form.Flag(true),
            "Calls the branches of a Seata transaction one at a time, as Seata does. Disable it only if their resources are independent."),
    SEATA_REQUIRE_AGENT("seata.requireAgent", new Form.Flag(false),
            "Refuses the transactions and branches of Java clients that run without [the agent](seata.md#the-agent)."),
    ALLOW("allow", new Form.Texts("127.0.0.0/8, ::1/128"),
            "Host names, IP addresses and CIDR blocks of the participants that the server may call. All"
                    + " other addresses are rejected.",
            "--allow"),
    TOKEN("token", new Form.Texts(""),
            "Token that clients send as `Authorization: Bearer TOKEN`: 16 to 1024 visible ASCII characters."
                    + " For rotation, list up to four tokens. The server accepts all of them and uses the first for"
                    + " requests to other nodes.",
            "HOLDFAST_TOKEN"),
    TOKEN_FILE("tokenFile", new Form.Place(""),
            "File containing the tokens, one per line. Alternative to `token`.", "--token-file"),
    SETTINGS("settings", new Form.Text(""),
            "File or `etcd://HOST:PORT[/KEY]` with the [settings](../operations/settings.md) that can change at run time.",
            "--settings"),
    TRUSTED_NETWORKS("trustedNetworks", new Form.Texts(""),
            "IP addresses and CIDR blocks of clients that may run transactions without a token. All other operations"
                    + " still require the token.",
            "--trust"),
    TRUSTED_PLAINTEXT("trustedPlaintext", new Form.Flag(),
            "Lets clients in `trustedNetworks` connect to a TLS port without TLS, as dtm's Go gRPC client does.",
            "--trust-plaintext"),
    TLS_CERTIFICATE("tls.certificate", new Form.Place(""),
            "Server certificate chain. Setting it enables TLS for the API.", "--tls-cert"),
    TLS_KEY("tls.key", new Form.Place(""), "Private key for `tls.certificate`.", "--tls-key"),
    INSECURE("insecure", new Form.Flag(),
            "Allows binding to a non-loopback address without TLS. Use it only if traffic is encrypted"
                    + " externally, for example by a service mesh.",
            "--insecure"),
    PAUSED("paused", new Form.Flag(),
            "Suspends all participant calls."
                    + " Deadlines still expire.",
            "--paused"),
    CONSOLE("console", new Form.Flag(true),
            "Serves the web console at `/console/`. `off` removes the console and its sign-in."),

    LINKS_TRACE("links.trace", new Form.Text(""),
            "URL template for the console's link to a trace, such as `https://jaeger.example/trace/{traceId}`."),

    LINKS_LOGS("links.logs", new Form.Text(""),
            "URL template for the console's link to the logs of a transaction, such as `https://logs.example/?q={gid}`."),

    LINKS_MIGRATION("links.migration", new Form.Text(""),
            "URL of the migration controller's page, to which the console links."),

    DRAIN_MILLIS("drainMillis", Form.millis(ServerConfig.DEFAULT_DRAIN_MILLIS, 0, 600_000),
            "Maximum time to wait for in-flight requests during shutdown."),
    MAX_UNFINISHED("limits.maxUnfinished", Form.count(Limits.DEFAULT.maxUnfinished(), 1, 100_000_000),
            "Maximum number of unfinished transactions. At the limit, new transactions are rejected."),
    MAX_LIVE_BYTES("limits.maxLiveBytes", Form.bytes(Limits.DEFAULT.maxLiveBytes(), 1 << 20, 1L << 44),
            "Maximum memory for unfinished transactions and their payloads. At the limit, new transactions"
                    + " are rejected. The default is capped at half of the heap."),
    MAX_BRANCHES("limits.maxBranches", Form.count(Limits.DEFAULT.maxBranches(), 1, 100_000),
            "Maximum number of branches per transaction."),
    MAX_CALLS("limits.maxCalls", Form.count(DispatchOptions.DEFAULT.maxInFlight(), 16, 1_000_000),
            "Maximum number of concurrent calls to all participants, not counting Trys. Without workers, at most 4,096 of them go to URLs."),
    MAX_CALLS_PER_ENDPOINT("limits.maxCallsPerEndpoint",
            Form.count(DispatchOptions.DEFAULT.maxInFlightPerEndpoint(), 1, 1_000_000),
            "Maximum number of concurrent calls to one URL path or Java branch. A branch whose instances have more slots can use"
                    + " them, up to a quarter of `limits.maxCalls`."),
    QUEUE_DELAY_MILLIS("limits.queueDelayMillis", Form.millis(ServerConfig.DEFAULT_QUEUE_DELAY_MILLIS, 0, 60_000),
            "Acceptable queue delay. If a queue keeps growing beyond it, [overload control](../operations/overload.md) rejects the"
                    + " excess of new TCC and XA transactions. 0 disables it."),
    /** With fewer, a begin under load could rarely check the archive in time. */
    MAX_FINISHED("limits.maxFinished", Form.count(ServerConfig.DEFAULT_MAX_FINISHED, 10_000, 100_000_000),
            "Maximum number of finished transactions cached in memory for queries and retried requests."),
    /**
     * The smallest value still fits one payload of the promised size. The largest one is bounded because a request is held in memory as a
     * whole.
     */
    MAX_REQUEST_BYTES("limits.maxRequestBytes", Form.bytes(ServerConfig.DEFAULT_MAX_REQUEST_BYTES, 64 << 10, 64 << 20),
            "Maximum size of a request body or gRPC message."),
    RETENTION_CONFIRMED_MILLIS("retention.confirmedMillis",
            Form.millis(Retention.DEFAULT.confirmedMillis(), 0, Long.MAX_VALUE),
            "Retention period of confirmed transactions, during which a duplicate gid is detected. Must"
                    + " exceed the fence retention of the participants. 0 keeps them forever."),
    RETENTION_CANCELLED_MILLIS("retention.cancelledMillis",
            Form.millis(Retention.DEFAULT.cancelledMillis(), 0, Long.MAX_VALUE),
            "Retention period of cancelled transactions. The same rules apply."),
    RETENTION_SETTLED_MILLIS("retention.settledMillis",
            Form.millis(Retention.DEFAULT.settledMillis(), 0, Long.MAX_VALUE),
            "Retention period of manually settled transactions. The same rules apply."),
    MIN_FREE_BYTES("store.minFreeBytes", Form.bytes(SnapshotOptions.DEFAULT.minFreeBytes(), 0, Long.MAX_VALUE),
            "Minimum free space on the data disk. Below it, new transactions are rejected."),
    /**
     * With a smaller value snapshots would follow each other without a pause. The largest one is a quarter of the log, which has to hold
     * the entries that a snapshot replaces, those that arrive while it is written, and the reserve.
     */
    SNAPSHOT_BYTES("store.snapshotBytes", Form.bytes(SnapshotOptions.DEFAULT.snapshotBytes(), 64 << 10, 1 << 30),
            "Amount of log data that triggers a snapshot, which writes the state to the store and frees log"
                    + " space. At startup, the server replays the log from the last snapshot. Cluster nodes"
                    + " default to 32MiB."),
    MUST_EXIST("store.mustExist", new Form.Flag(),
            "Requires `holdfast store create` before the first start too. Without it, a server refuses an empty data"
                    + " directory only if it [remembers a store](../operations/server.md#a-missing-store) there."),
    BACKUP_DIRECTORY("backup.directory", new Form.Place(""),
            "Backup directory. Required for online backups.", "--backups"),
    CLUSTER_NODE("cluster.node", new Form.Text(""), "ID of this node in `cluster.members`.", "--node"),
    CLUSTER_MEMBERS("cluster.members", new Form.Texts(""),
            "Cluster members, each as `ID HOST:PORT URL`: node ID, Raft address and API URL."),
    CLUSTER_TLS_CERTIFICATE("cluster.tls.certificate", new Form.Place(""),
            "Certificate chain that this node uses for Raft traffic."),
    CLUSTER_TLS_KEY("cluster.tls.key", new Form.Place(""),
            "Private key for `cluster.tls.certificate`, in PKCS#8 format."),
    CLUSTER_TLS_CA("cluster.tls.ca", new Form.Place(""),
            "Trusted CA certificates for Raft traffic. Use a certificate authority dedicated to this cluster."),
    DISCOVERY_DRIVER("discovery.driver", new Form.Text(""),
            "Service discovery convention: `go-zero`, `kratos` or `spring-cloud`.", "--discovery-driver"),
    DISCOVERY_TARGET("discovery.target", new Form.Text(""),
            "Service registry and the name to register under, such as `etcd://HOST:PORT/NAME` or"
                    + " `nacos://HOST:PORT/NAME`. `HOLDFAST_DISCOVERY_TARGET` also sets it.",
            "--discovery-target"),
    DISCOVERY_ENDPOINT("discovery.endpoint", new Form.Text(""),
            "`HOST:PORT` to publish in the service registry. Without it, the server does not register.",
            "--discovery-endpoint"),
    WORKERS_REQUIRED("workers.required", new Form.Flag(),
            "Only workers call participants. By default, the server makes the calls itself when no worker is connected."),
    WORKERS_ELSEWHERE_LEAST("workers.elsewhere.least", Form.count(1, 1, WorkersConfig.MAX_EXTERNAL),
            "Minimum number of workers that the server requests from an external autoscaler."),
    WORKERS_ELSEWHERE_MOST("workers.elsewhere.most", Form.count(0, 0, WorkersConfig.MAX_EXTERNAL),
            "Maximum number of workers that the server requests from an external autoscaler. 0 disables external scaling."),
    WORKERS_LOCAL_MIN("workers.local.min", Form.count(0, 0, WorkersConfig.MOST),
            "Minimum number of local worker processes that the server runs."),
    WORKERS_LOCAL_SLOTS("workers.local.slots", Form.count(WorkersConfig.DEFAULT_SLOTS, 1, 4_096),
            "Maximum number of concurrent calls per local worker."),
    WORKERS_LOCAL_MAX("workers.local.max", Form.count(0, 0, WorkersConfig.MOST),
            "Maximum number of local worker processes. 0 disables local workers.");

    private static final int SUGGESTIONS = 3;

    private final String key;
    private final Form form;
    private final String meaning;
    private final String instead;

    /** @param meaning explanation in Markdown */
    Setting(String key, Form form, String meaning) {
        this(key, form, meaning, "");
    }

    /** @param instead the command line option or environment variable that sets the same and overrides the file */
    Setting(String key, Form form, String meaning, String instead) {
        this.key = key;
        this.form = form;
        this.meaning = meaning;
        this.instead = instead;
    }

    /** The key as written in the file, with dots between levels. */
    @Override
    public String key() {
        return key;
    }

    /** The option or environment variable that sets the same; empty if there is none. */
    public String instead() {
        return instead;
    }

    Form form() {
        return form;
    }

    String meaning() {
        return meaning;
    }

    /** @throws ClassCastException if it is no number */
    Form.Whole whole() {
        return (Form.Whole) form;
    }

    /** Whether there are settings below this key. */
    static boolean isSection(String key) {
        return Arrays.stream(values()).anyMatch(setting -> setting.key.startsWith(key + "."));
    }

    static @Nullable Setting find(String key) {
        return Arrays.stream(values()).filter(setting -> setting.key.equals(key)).findFirst().orElse(null);
    }

    /** Returns the keys that a misspelled key most likely means. */
    static List<String> nearest(String unknown) {
        return Arrays.stream(values()).map(Setting::key)
                .sorted(Comparator.comparingInt(key -> distance(unknown, key))).limit(SUGGESTIONS).toList();
    }

    /** Levenshtein's distance; a key that differs only in its level counts as near. */
    private static int distance(String unknown, String key) {
        return Math.min(edits(unknown, key), edits(unknown, key.substring(key.indexOf('.') + 1)) + 1);
    }

    private static int edits(String left, String right) {
        int[] row = new int[right.length() + 1];
        for (int j = 0; j <= right.length(); j++) {
            row[j] = j;
        }
        for (int i = 1; i <= left.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j <= right.length(); j++) {
                int substituted = diagonal + (left.charAt(i - 1) == right.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(substituted, 1 + Math.min(row[j], row[j - 1]));
            }
        }
        return row[right.length()];
    }
}
