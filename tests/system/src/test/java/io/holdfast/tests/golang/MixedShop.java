package io.holdfast.tests.golang;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.components.ChildProcess;
import io.holdfast.components.FreePort;
import io.holdfast.components.JavaProgram;
import io.holdfast.testkit.component.OwnSite;
import io.holdfast.tests.deployment.PrivateRepository;
import io.holdfast.tests.golang.Databases.Database;
import io.holdfast.tests.golang.JavaShop.Order;
import io.holdfast.tests.process.Eventually;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A Gin service on PostgreSQL, a go-zero service on MariaDB, and the unchanged payment service of examples/checkout. */
final class MixedShop implements AutoCloseable {
    static final int CENTS = 450;
    /** Customers are named {@code c0} and so on, and articles {@code sku0}. */
    static final int KINDS = 100;
    static final Duration LIMIT = Duration.ofMinutes(10);
    private static final long OPENING = 10_000_000;
    private static final Path EXAMPLE = Commands.ROOT.resolve("examples/checkout");
    private static final ObjectMapper JSON = new ObjectMapper();

    final Database orders;
    final Database stock;
    final Database payments;
    final String orderUrl = freeUrl();
    final String stockUrl = freeUrl();
    final String javaUrl = freeUrl();

    private final Databases databases = new Databases();
    private final OwnSite site = OwnSite.create("mixed-shop");
    private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final String services;
    private final Map<String, String> environment;

    enum Outcome {
        CONFIRMED, CANCELLED, UNKNOWN
    }

    record Response(Outcome outcome, String gid, String trace, String error) {}

    /** @param environment names the coordinator, and may name a token and a collector */
    MixedShop(String services, Map<String, String> environment) throws IOException, InterruptedException {
        this.services = services;
        this.environment = environment;
        orders = databases.inPostgres("orders");
        payments = databases.inPostgres("payments");
        stock = databases.inMariaDb("stock");
        stock.sql().batchUpdate("create table stock (sku varchar(16) primary key, free int, held int, sold int)",
                "create table sales (id varchar(40))",
                "insert into stock select concat('sku', seq), " + OPENING + ", 0, 0 from seq_0_to_" + KINDS);
    }

    static void buildPaymentService(Path scratch) throws IOException, InterruptedException {
        String repository = PrivateRepository.option(scratch);
        Commands.run(Commands.ROOT, Map.of("HOLDFAST_MAVEN_ARGS", repository), "./holdfast", "install-libraries");
        Commands.run(EXAMPLE, Map.of(), "mvn", "-B", "-q", repository, "-DskipTests", "-pl", "payment", "-am",
                "package");
    }

    private static String freeUrl() throws IOException {
        return "http://127.0.0.1:" + FreePort.choose();
    }

    private static int port(String url) {
        return URI.create(url).getPort();
    }

    private ChildProcess start(String name, List<String> command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().putAll(environment);
        return ChildProcess.start(site, name, builder);
    }

    /** @param paysThroughJava whether the Try of the payment is made by a request to {@link JavaShop} */
    ChildProcess startOrders(boolean paysThroughJava) throws IOException, InterruptedException {
        ChildProcess process = start("order", List.of(services, "order", URI.create(orderUrl).getAuthority(),
                orders.address() + "?pool_max_conns=16", stockUrl, paysThroughJava ? javaUrl : ""));
        process.await(() -> goroutines(orderUrl));
        return process;
    }

    List<String> stockCommand() {
        return List.of(services, "stock", Integer.toString(port(stockUrl)), stock.address());
    }

    ChildProcess startStock() throws IOException, InterruptedException {
        ChildProcess process = start("stock", stockCommand());
        process.await(() -> goroutines(stockUrl));
        return process;
    }

    ChildProcess startPayments() throws IOException, InterruptedException {
        ChildProcess process = start("payment",
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1", "-jar", EXAMPLE.resolve("payment/target/payment-1.jar").toString(),
                        "--server.port=0", "--spring.datasource.url=" + payments.jdbcUrl()));
        process.awaitOutput("Started PaymentApplication");
        payments.sql().update("insert into account select 'c' || n, ?, 0 from generate_series(0, ?) n", OPENING, KINDS);
        return process;
    }

    ChildProcess startPaymentsInGo() throws IOException, InterruptedException {
        ChildProcess process = start("payment-go", List.of(services, "payment", payments.address()));
        process.awaitOutput("ready");
        return process;
    }

    ChildProcess startJavaShop() throws IOException, InterruptedException {
        ChildProcess process = new JavaProgram(JavaShop.class.getName(), List.of("-XX:TieredStopAtLevel=1"),
                environment)
                .start(site, "java-shop", List.of("--server.address=127.0.0.1", "--server.port=" + port(javaUrl),
                        "--go.url=" + orderUrl, "--holdfast.timeout=15s", "--holdfast.deadline=5m"));
        process.awaitOutput("service is ready");
        return process;
    }

    JsonNode goroutines(String url) throws IOException, InterruptedException {
        return JSON.readTree(get(url + "/goroutines"));
    }

    String get(String url) throws IOException, InterruptedException {
        return http.send(HttpRequest.newBuilder(URI.create(url)).build(), HttpResponse.BodyHandlers.ofString()).body();
    }

    /** @throws IOException if there is no response */
    Response place(String url, Order order) throws IOException, InterruptedException {
        HttpResponse<String> response = http.send(HttpRequest.newBuilder(URI.create(url + "/orders")).timeout(LIMIT)
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(JSON.writeValueAsString(order))).build(),
                HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() == 500 && order.fault().equals("caller")) {
            return new Response(Outcome.CANCELLED, "", "", "the caller has panicked");
        }
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        JsonNode body = JSON.readTree(response.body());
        return new Response(Outcome.valueOf(body.path("outcome").asText()), body.path("gid").asText(),
                body.path("trace").asText(), body.path("error").asText());
    }

    /** Waits until nothing is reserved, compares the three databases, and returns the ids of the orders that took effect. */
    List<String> settledOrders() throws Exception {
        Eventually.holds("all reservations end", LIMIT,
                () -> Stream.of(orders, stock, payments).allMatch(database -> database.sql()
                        .queryForList("select 1 from holdfast_fence where state = 'tried'").isEmpty()));
        List<String> paid = ids(payments, "select order_id::text from payment");
        assertThat(ids(stock, "select id from sales")).isEqualTo(paid);
        assertThat(ids(orders, "select id from points")).isEqualTo(paid);
        assertThat(ids(orders, "select id from points where state <> 'held, granted'")).isEmpty();
        assertThat(
                ids(stock, "select concat_ws(' ', sum(" + OPENING + " - free), sum(abs(held)), sum(sold)) from stock"))
                .containsExactly(paid.size() + " 0 " + paid.size());
        assertThat(ids(payments, "select concat_ws(' ', sum(" + OPENING + " - available_cents), sum(reserved_cents))"
                + " from account where customer ~ '^c[0-9]'")).containsExactly(paid.size() * CENTS + " 0");
        return paid;
    }

    static List<String> ids(Database database, String query) {
        return database.sql().queryForList(query, String.class).stream().sorted().toList();
    }

    @Override
    public void close() throws IOException {
        http.shutdownNow();
        site.close();
        databases.close();
    }
}
