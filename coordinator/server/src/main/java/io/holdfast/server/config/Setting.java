package io.holdfast.server.config;

import io.holdfast.config.ConfigException;
import io.holdfast.config.ConfigKey;
import io.holdfast.core.Limits;
import io.holdfast.engine.EngineOptions.SnapshotOptions;
import io.holdfast.engine.Retention;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** Every setting: its key, its allowed values and its meaning. {@code docs/reference/configuration.md} is generated from it. */
public enum Setting implements ConfigKey {
    DATA("data", new Form.Place("./data"), "Directory of the log and the store. Give it a disk of its own.", "--data"),
    LISTEN("listen", new Form.Text("127.0.0.1"),
            "Address to bind. Other addresses than loopback need a token and, unless `insecure` is set, TLS.",
            "--listen"),
    PORT("port", Form.count(ServerConfig.DEFAULT_PORT, 0, 65_535), "Port for requests. 0 chooses a free one.",
            "--port"),
    DTM_GRPC_PORT("dtm.grpcPort", Form.count(0, 0, 65_535),
            "A second port for the same requests. Clients of dtm look for gRPC on 36790. 0 for none.",
            "--dtm-grpc-port"),
    ALLOW("allow", new Form.Texts("127.0.0.0/8, ::1/128"),
            "Host names, IP addresses and CIDR blocks of the participants that may be called. Calls to others are refused.",
            "--allow"),
    TOKEN("token", new Form.Texts(""),
            "The token that clients send as `Authorization: Bearer TOKEN`: 16 to 1024 visible ASCII characters. A list of up to four is"
                    + " possible: the server accepts each of them, and nodes send the first one to each other.",
            "HOLDFAST_TOKEN"),
    TOKEN_FILE("tokenFile", new Form.Place(""),
            "A file with the token, instead of `token`. Several tokens need a line each.", "--token-file"),
    TLS_CERTIFICATE("tls.certificate", new Form.Place(""),
            "Certificate for requests, with its chain. Requests are encrypted if it is given.", "--tls-cert"),
    TLS_KEY("tls.key", new Form.Place(""), "The private key of that certificate.", "--tls-key"),
    INSECURE("insecure", new Form.Flag(),
            "Allows other addresses than loopback without TLS. Use it only where something else encrypts.",
            "--insecure"),
    PAUSED("paused", new Form.Flag(),
            "Calls no participant, so that the transactions can be inspected after a restore. Deadlines still expire.",
            "--paused"),
    DRAIN_MILLIS("drainMillis", Form.millis(ServerConfig.DEFAULT_DRAIN_MILLIS, 0, 600_000),
            "How long a stop waits for the requests in progress."),
    MAX_UNFINISHED("limits.maxUnfinished", Form.count(Limits.DEFAULT.maxUnfinished(), 1, 100_000_000),
            "Largest number of unfinished transactions. At this limit new ones are refused."),
    MAX_LIVE_BYTES("limits.maxLiveBytes", Form.bytes(Limits.DEFAULT.maxLiveBytes(), 1 << 20, 1L << 44),
            "Memory for unfinished transactions and their payloads. At this limit new ones are refused. The default is half of the"
                    + " heap if that is less."),
    MAX_BRANCHES("limits.maxBranches", Form.count(Limits.DEFAULT.maxBranches(), 1, 100_000),
            "Largest number of branches in one transaction."),
    /** With fewer, a begin under load could rarely check the archive in time. */
    MAX_FINISHED("limits.maxFinished", Form.count(Limits.DEFAULT.maxFinished(), 10_000, 100_000_000),
            "Largest number of finished transactions that are kept in memory, for queries and repeated requests."),
    /**
     * The smallest value still fits one payload of the promised size. The largest one is bounded because a request is held in memory as a
     * whole.
     */
    MAX_REQUEST_BYTES("limits.maxRequestBytes", Form.bytes(ServerConfig.DEFAULT_MAX_REQUEST_BYTES, 64 << 10, 64 << 20),
            "Largest body of a request, or gRPC message."),
    RETENTION_CONFIRMED_MILLIS("retention.confirmedMillis",
            Form.millis(Retention.DEFAULT.confirmedMillis(), 0, Long.MAX_VALUE),
            "How long confirmed transactions are kept, and a repeated gid is recognized. It has to exceed the retention of"
                    + " the participants' fences. 0 keeps them forever."),
    RETENTION_CANCELLED_MILLIS("retention.cancelledMillis",
            Form.millis(Retention.DEFAULT.cancelledMillis(), 0, Long.MAX_VALUE),
            "The same for cancelled transactions."),
    RETENTION_SETTLED_MILLIS("retention.settledMillis",
            Form.millis(Retention.DEFAULT.settledMillis(), 0, Long.MAX_VALUE),
            "The same for transactions that an operator settled by hand."),
    MIN_FREE_BYTES("store.minFreeBytes", Form.bytes(SnapshotOptions.DEFAULT.minFreeBytes(), 0, Long.MAX_VALUE),
            "Free space on the disk of the data directory below which new transactions are refused."),
    /**
     * With a smaller value snapshots would follow each other without a pause. The largest one is a quarter of the log, which has to hold
     * the entries that a snapshot replaces, those that arrive while it is written, and the reserve.
     */
    SNAPSHOT_BYTES("store.snapshotBytes", Form.bytes(SnapshotOptions.DEFAULT.snapshotBytes(), 64 << 10, 1 << 30),
            "Bytes of log after which the state is written to the store and the log is released. A start reads the log after the last"
                    + " such moment. The default of a group's nodes is 32MiB."),
    MUST_EXIST("store.mustExist", new Form.Flag(),
            "Refuses to start with an empty store: a server finds one when its disk is not mounted. The file"
                    + " `begin-new-store` in the data directory allows it once."),
    BACKUP_DIRECTORY("backup.directory", new Form.Place(""),
            "Directory for backups of the running server. Without it no backup can be taken.", "--backups"),
    CLUSTER_NODE("cluster.node", new Form.Text(""), "The id of this node in `cluster.members`.", "--node"),
    CLUSTER_MEMBERS("cluster.members", new Form.Texts(""),
            "The nodes of the group, each as `ID HOST:PORT URL`: its id, the address of its log, and its URL for requests."),
    CLUSTER_TLS_CERTIFICATE("cluster.tls.certificate", new Form.Place(""),
            "Certificate of this node for the log, with its chain."),
    CLUSTER_TLS_KEY("cluster.tls.key", new Form.Place(""), "The private key of that certificate, in PKCS#8."),
    CLUSTER_TLS_CA("cluster.tls.ca", new Form.Place(""),
            "Certificates of an authority that signs for the nodes of this group only."),
    WORKERS_REQUIRED("workers.required", new Form.Flag(),
            "Leaves all calls to workers. Otherwise the server makes the calls itself while no worker is connected."),
    WORKERS_LOCAL_MIN("workers.local.min", Form.count(0, 0, WorkersConfig.MOST),
            "Workers that the server always runs, as separate processes."),
    WORKERS_LOCAL_SLOTS("workers.local.slots", Form.count(WorkersConfig.DEFAULT_SLOTS, 1, 4_096),
            "Calls that each of these workers makes at the same time."),
    WORKERS_LOCAL_MAX("workers.local.max", Form.count(0, 0, WorkersConfig.MOST),
            "Largest number of workers that the server runs. 0 for none.");

    private static final int SUGGESTIONS = 3;

    /** Keys of earlier releases, which stay valid, with their present names. */
    static final Map<String, String> EARLIER_KEYS = Map.of("store.cutBytes", "store.snapshotBytes",
            "workers.local.least", "workers.local.min", "workers.local.most", "workers.local.max");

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

    /** @throws ConfigException if the number is out of the range of this setting */
    void check(long number) {
        if (!whole().contains(number)) {
            throw ConfigException.of(this, number, whole().allowed());
        }
    }

    /** Whether there are settings below this key. */
    static boolean isSection(String key) {
        return Arrays.stream(values()).anyMatch(setting -> setting.key.startsWith(key + "."));
    }

    /** @throws ConfigException if there is none with this key */
    static Setting of(String key) {
        String today = EARLIER_KEYS.getOrDefault(key, key);
        return Arrays.stream(values()).filter(setting -> setting.key.equals(today)).findFirst()
                .orElseThrow(() -> new ConfigException(
                        "unknown key " + key + "; the nearest valid keys are " + String.join(", ", nearest(key))));
    }

    private static List<String> nearest(String unknown) {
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
