package io.holdfast.tests.move.platform;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.components.FreePort;
import io.holdfast.components.MariaDbServer;
import io.holdfast.components.Programs;
import io.holdfast.tests.dtm.ClientProgram;
import io.holdfast.tests.faults.FaultNetwork;
import io.holdfast.tests.move.DtmSchema;
import io.holdfast.tests.process.DtmWire;
import io.holdfast.tests.process.Eventually;
import io.holdfast.tests.process.Place;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** What runs before the migration: MariaDB, etcd with a password, dtm, and the Go services. Not thread-safe. */
final class DtmPlatform {

    static final String USER = "root";
    static final String PASSWORD = "platform-secret";
    /** The first steps of the shops' transactions. */
    static final List<String> FLOWS = List.of("/bank/debit", "/bank/settle", "/bank/deposit", "/bank.Bank/debit",
            "/bank.Bank/settle", "/bank.Bank/deposit", "workflow:transfer");

    private static final List<String> SHOPS = List.of("shop-http", "shop-grpc");
    private static final int DTM_PORT = 36789;
    /** dtm reloads its subscriptions every three seconds, and no query shows that it has. */
    private static final long DTM_TOPIC_DELAY_MILLIS = 4_000;
    /** Every process and command logs in to etcd, whose password check would otherwise compete with them for the CPU. */
    private static final String MIN_BCRYPT_COST = "4";
    private static final int HTTP_PORT = 8080;
    private static final int GRPC_PORT = 9090;

    private final FaultNetwork network;
    private final Processes processes;
    private final Path program;
    private final String bridge;
    private final int etcdPort = FreePort.choose();
    private final int databasePort;
    private final Ledger ledger;

    /** Starts everything except the shops. */
    DtmPlatform(FaultNetwork network, Processes processes, Path dtm) throws Exception {
        this.network = network;
        this.processes = processes;
        bridge = network.address(FaultNetwork.CLIENTS);
        program = new ClientProgram(processes.directory())
                .buildGoModule(Path.of(Objects.requireNonNull(DtmPlatform.class.getResource("go.mod")).toURI())
                        .resolveSibling(""));
        ledger = new Ledger(MariaDbServer
                .start(processes, "--bind-address=127.0.0.1," + bridge, "--max-connections=600").url("bank"));
        databasePort = URI.create(ledger.url().substring("jdbc:".length())).getPort();
        ledger.create();
        ledger.execute("grant all on *.* to %s@'%%' identified by '%s'".formatted(USER, PASSWORD));
        startEtcd();
        startService("bank-http", Host.BANKS, HTTP_PORT, List.of());
        startService("bank-grpc", Host.BANKS, GRPC_PORT, List.of());
        startDtm(dtm);
    }

    private void startEtcd() throws Exception {
        String clients = "http://" + etcd();
        String peers = "http://127.0.0.1:" + FreePort.choose();
        processes.start("etcd", Place.HERE,
                List.of(Programs.required("etcd").toString(), "--listen-client-urls", clients,
                        "--advertise-client-urls", clients, "--listen-peer-urls", peers,
                        "--initial-advertise-peer-urls", peers,
                        "--initial-cluster", "default=" + peers, "--bcrypt-cost", MIN_BCRYPT_COST));
        processes.awaitPort("etcd", bridge, etcdPort);
        configureEtcd("user/add", DtmWire.object().put("name", USER).put("password", PASSWORD));
        configureEtcd("user/grant", DtmWire.object().put("user", USER).put("role", "root"));
        configureEtcd("enable", DtmWire.object());
    }

    private void configureEtcd(String operation, ObjectNode body) throws Exception {
        try (DtmWire http = new DtmWire("http://" + etcd())) {
            DtmWire.Answer response = http.post("/v3/auth/" + operation, body);
            assertThat(response.status()).as("etcd's %s: %s", operation, response.body()).isEqualTo(200);
        }
    }

    private void startDtm(Path executable) throws Exception {
        ledger.execute("create database dtm; use dtm; " + String.join(";", DtmSchema.TABLES));
        String host = network.address(Host.DTM.number);
        Files.writeString(processes.directory().resolve("dtm.yaml"), """
                LogLevel: warn
                RequestTimeout: 10
                UpdateBranchSync: 1
                Store: {Driver: mysql, Host: %s, Port: %s, User: %s, Password: %s}
                MicroService: {Driver: dtm-driver-gozero, Target: "%s", EndPoint: "%s:%s"}
                """.formatted(bridge, databasePort, USER, PASSWORD, registration("dtmservice"), host, DTM_PORT + 1));
        // dtm has no authentication, so builds for test machines may listen only on loopback.
        network.publish(Host.DTM.number, DTM_PORT);
        network.publish(Host.DTM.number, DTM_PORT + 1);
        processes.start("dtm", network.place(Host.DTM.number, Map.of()),
                List.of(executable.toString(), "-c", "dtm.yaml"));
        processes.awaitPort("dtm", host, DTM_PORT);
        subscribe("deposits-http", httpBank() + "deposit");
        subscribe("deposits-grpc", grpcBank() + "deposit");
        Eventually.pass(DTM_TOPIC_DELAY_MILLIS);
        // A build without the go-zero driver has exited by now.
        processes.awaitPort("dtm", host, DTM_PORT + 1);
    }

    private void subscribe(String topic, String url) throws Exception {
        try (DtmWire dtm = new DtmWire(dtmUrl())) {
            DtmWire.Answer response = dtm.get("subscribe?topic=" + topic + "&url=" + url);
            assertThat(response.isSuccess()).as(response.body()).isTrue();
        }
    }

    private void startService(String role, Host host, int port, List<String> options) throws Exception {
        Place place = network.place(host.number, Map.of());
        List<String> command = new ArrayList<>(
                List.of(program.toString(), "-role=" + role, "-listen=" + place.address() + ":" + port,
                        "-etcd=" + etcd(), "-db-host=" + bridge, "-db-port=" + databasePort, "-user=" + USER,
                        "-password=" + PASSWORD));
        command.addAll(options);
        processes.start(role, place, command);
        processes.awaitPort(role, place.address(), port);
    }

    /**
     * @param url     of the coordinator, for the HTTP shop
     * @param etcdKey under which the gRPC shop finds the coordinator
     */
    void startShops(String url, String etcdKey) throws Exception {
        startService("shop-http", Host.SHOPS, HTTP_PORT,
                List.of("-coordinator=" + url + "/api/dtmsvr", "-bank=" + httpBank()));
        startService("shop-grpc", Host.SHOPS, GRPC_PORT,
                List.of("-coordinator=etcd://" + etcd() + "/" + etcdKey, "-bank=" + grpcBank()));
    }

    /** Each shop begins transfers in every mode that cannot finish until {@link #endOutage}. */
    void beginStuckTransfers() throws Exception {
        for (String shop : SHOPS) {
            processes.signal(shop, "USR1");
        }
    }

    void endOutage() throws SQLException {
        ledger.execute("delete from outage");
    }

    /** The shops complete the requests in progress. */
    void stopShops() throws Exception {
        for (String shop : SHOPS) {
            processes.stop(shop);
        }
    }

    void awaitDatabase() throws Exception {
        processes.awaitPort("mariadb", bridge, databasePort);
    }

    Ledger ledger() {
        return ledger;
    }

    String dtmUrl() {
        return "http://" + network.address(Host.DTM.number) + ":" + DTM_PORT;
    }

    String healthUrl() {
        return httpBank() + "health";
    }

    /** The environment with which the MariaDB and etcd clients connect. */
    Map<String, String> clientEnvironment() {
        return Map.of("MYSQL_HOST", bridge, "MYSQL_TCP_PORT", Integer.toString(databasePort), "MYSQL_PWD", PASSWORD,
                "ETCDCTL_ENDPOINTS", etcd(), "ETCDCTL_USER", USER + ":" + PASSWORD);
    }

    String jdbcUrl(String database) {
        return "jdbc:mariadb://" + bridge + ":" + databasePort + "/" + database;
    }

    /** The target with which a coordinator registers itself under a key, in dtm's notation. */
    private String registration(String etcdKey) {
        return "etcd://" + etcd() + "/" + etcdKey + "?user=" + USER + "&password=" + PASSWORD;
    }

    String etcd() {
        return bridge + ":" + etcdPort;
    }

    private String httpBank() {
        return "http://" + network.address(Host.BANKS.number) + ":" + HTTP_PORT + "/bank/";
    }

    private String grpcBank() {
        return "etcd://" + etcd() + "/bank.rpc/bank.Bank/";
    }
}
