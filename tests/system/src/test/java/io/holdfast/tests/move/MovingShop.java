package io.holdfast.tests.move;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.components.FreePort;
import io.holdfast.components.WorkDirectory;
import io.holdfast.examples.process.EmbeddedDatabase;
import io.holdfast.move.MoveCommand;
import io.holdfast.tests.faults.Relay;
import io.holdfast.tests.process.Eventually;
import io.holdfast.tests.process.Participant;
import io.holdfast.tests.process.Place;
import io.holdfast.tests.process.ServerProcess;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/**
 * A shop that moves from one engine to another while it takes orders. Two servers, a journal, a guard and the gateways of
 * examples/move are processes that a test can kill. Clients repeat an order until they hear yes or no. The old engine is a second
 * Holdfast behind dtm's interface.
 */
final class MovingShop implements AutoCloseable, Gateway.Orders {

    static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String SETTINGS = """
            service: order-service
            journal: "%s"
            old: {name: dtm, type: saga, engine: "%s", flows: [/sell]}
            new: {name: holdfast, engine: "%s"}
            """;
    /** A request for an order that cannot be answered now takes two seconds. It must not keep others away. */
    private static final long PATIENCE_NANOS = Duration.ofSeconds(10).toNanos();
    private static final Set<String> LAST_WORDS = Set.of("YES", "NO");

    /** What a client has heard. */
    record Heard(String id, long sentNanos, String answer, boolean isFirst) {}

    /** An order that is sent again, but not before this moment. */
    private record Again(String id, long dueNanos) implements Comparable<Again> {
        @Override
        public int compareTo(Again other) {
            return Long.signum(dueNanos - other.dueNanos);
        }
    }

    /** How a command ended. */
    record Ended(int code, String out) {}

    final ServerProcess old;
    final ServerProcess fresh;
    final Participant shop;
    final Relay journal;
    final List<Gateway> gateways = new ArrayList<>();
    final Queue<Heard> heard = new ConcurrentLinkedQueue<>();
    /** How much longer the new flow takes. */
    volatile long slowMillis;
    /** Between two orders of a client. */
    volatile long pauseMillis = 25;

    private final Path directory;
    private final WorkDirectory files;
    private final EmbeddedDatabase database;
    private final Supplier<Map<String, String>> environments;
    private final AtomicInteger orders = new AtomicInteger();
    private final AtomicInteger underWay = new AtomicInteger();
    /** Calls of the new flow. */
    private final AtomicInteger holding = new AtomicInteger();
    private final Queue<Again> again = new PriorityBlockingQueue<>();
    private final Set<String> repeated = ConcurrentHashMap.newKeySet();
    /** Behind a fence: a repeated call does nothing. */
    private final Set<String> effects = ConcurrentHashMap.newKeySet();
    private @Nullable Process guard;
    /** Whether clients send new orders. */
    private volatile boolean isOpen = true;

    MovingShop(Path directory, String settings) throws Exception {
        this(directory, settings, Map::of);
    }

    /** @param environments of the next process */
    MovingShop(Path directory, String settings, Supplier<Map<String, String>> environments) throws Exception {
        this.directory = directory;
        this.environments = environments;
        files = WorkDirectory.create();
        database = EmbeddedDatabase.start(files);
        shop = new Participant(0, this::sell);
        old = ServerProcess.start(place(), directory.resolve("old"), FreePort.choose());
        fresh = ServerProcess.start(place(), directory.resolve("new"), FreePort.choose());
        old.awaitListening();
        fresh.awaitListening();
        journal = new Relay(URI.create(database.url("postgres").substring("jdbc:".length())).getPort());
        Files.writeString(directory.resolve("move.yaml"),
                SETTINGS.formatted(journalUrl(), old.url(), fresh.url()) + settings);
    }

    private Place place() {
        return new Place("127.0.0.1", List.of(), environments.get());
    }

    private String journalUrl() {
        return "jdbc:postgresql://127.0.0.1:" + journal.port() + "/postgres?user=postgres";
    }

    /** Creates the tables, starts guard and gateways, and begins to watch the old side. */
    void open(int count) throws Exception {
        Ended plan = move("plan");
        assertThat(plan.code()).isEqualTo(1);
        assertThat(plan.out()).contains("missing: journal tables");
        execute(plan.out().substring(plan.out().indexOf("create table"), plan.out().lastIndexOf(");") + 2));
        Ended complete = move("plan");
        assertThat(complete.code()).as(complete.out()).isZero();
        startGuard();
        for (int i = 0; i < count; i++) {
            gateways.add(gateway(fresh.url()));
        }
        awaitMove("advance");
    }

    /** @param newEngine where it reaches Holdfast */
    Gateway gateway(String newEngine) throws IOException {
        return new Gateway(this, directory, environments.get(),
                List.of(journalUrl(), old.url(), newEngine, shop.url()));
    }

    void startGuard() throws IOException {
        guard = start("guard", "--port", "0");
    }

    void killGuard() throws InterruptedException {
        if (guard != null) {
            guard.destroyForcibly().waitFor();
        }
    }

    /** Runs a command in a process of its own. */
    Process start(String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(Path.of(System.getProperty("java.home"), "bin", "java")
                .toString(), "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", ServerProcess.classPath(),
                "io.holdfast.cli.Holdfast", "migrate"));
        command.addAll(List.of(arguments));
        command.addAll(List.of("-f", directory.resolve("move.yaml").toString()));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(directory.resolve(arguments[0] + ".txt").toFile()));
        builder.environment().putAll(environments.get());
        Process process = builder.start();
        ServerProcess.neverOutlives(process);
        return process;
    }

    /** Runs a command as the launcher does, in this process. */
    Ended move(String... arguments) {
        StringWriter out = new StringWriter();
        String[] all = Arrays.copyOf(arguments, arguments.length + 2);
        all[arguments.length] = "-f";
        all[arguments.length + 1] = directory.resolve("move.yaml").toString();
        int code = new CommandLine(new MoveCommand()).setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(out, true)).execute(all);
        return new Ended(code, out.toString());
    }

    /** Repeats a command until it succeeds. */
    void awaitMove(String... arguments) throws Exception {
        String[] last = {""};
        try {
            Eventually.holds(String.join(" ", arguments), LIMIT, () -> {
                Ended ended = move(arguments);
                last[0] = ended.out();
                return ended.code() == 0;
            });
        } catch (AssertionError e) {
            throw new AssertionError(last[0], e);
        }
    }

    void awaitStatus(String text) throws Exception {
        String[] last = {""};
        try {
            Eventually.holds(text, LIMIT, () -> {
                last[0] = move("status").out();
                return last[0].contains(text);
            });
        } catch (AssertionError e) {
            throw new AssertionError(last[0], e);
        }
    }

    /** Until the new flow has begun an order and has not decided it. */
    void awaitHold() throws Exception {
        Eventually.holds("an order on the new side", LIMIT, () -> holding.get() > 0);
    }

    void execute(String sql) throws Exception {
        try (Connection connection = DriverManager.getConnection(database.url("postgres"));
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    /** How many rows a query returns. */
    int rows(String sql) throws Exception {
        return Integer.parseInt(value("select count(*) from (" + sql + ") found"));
    }

    String value(String sql) throws Exception {
        try (Connection connection = DriverManager.getConnection(database.url("postgres"));
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(sql)) {
            return row.next() ? String.valueOf(row.getString(1)) : "";
        }
    }

    /** The participant of both flows. It has sold out for each tenth order. */
    private int sell(Participant.Call call) {
        if (call.path().equals("/hold") || call.path().equals("/confirm")) {
            holding.incrementAndGet();
            Eventually.pass(slowMillis);
            holding.decrementAndGet();
        }
        boolean isRefused = order(call.gid()).endsWith("7");
        if (isRefused && (call.path().equals("/sell") || call.path().equals("/hold"))) {
            return 409;
        }
        effects.add(call.gid() + " " + call.path());
        return 200;
    }

    /** The order in the gid {@code UPSTREAM-ORDER-HASH}. */
    private static String order(String gid) {
        String[] parts = gid.split("-", -1);
        return parts.length == 3 ? parts[1] : gid;
    }

    @Override
    public @Nullable String next() {
        underWay.incrementAndGet();
        Again repeated = again.poll();
        if (repeated != null && isOpen && repeated.dueNanos() - System.nanoTime() > 0) {
            again.add(repeated);
            repeated = null;
        }
        String id = repeated != null ? repeated.id() : isOpen ? "r" + orders.getAndIncrement() : null;
        if (id == null) {
            underWay.decrementAndGet();
        }
        return id;
    }

    /** Their clients send these orders again. */
    void repeat(Collection<String> ids) {
        ids.forEach(id -> repeat(id, 0));
    }

    private void repeat(String id, long pauseNanos) {
        repeated.add(id);
        again.add(new Again(id, System.nanoTime() + pauseNanos));
    }

    @Override
    public void heard(String id, long sentNanos, @Nullable String answer) {
        String words = answer == null ? "nothing" : answer;
        heard.add(new Heard(id, sentNanos, words, !repeated.contains(id)));
        // Some answers get lost on their way.
        if (!LAST_WORDS.contains(words)) {
            repeat(id, repeated.contains(id) ? PATIENCE_NANOS : 0);
        } else if (id.endsWith("3") && !repeated.contains(id)) {
            repeat(id, 0);
        }
        underWay.decrementAndGet();
    }

    @Override
    public long pauseMillis() {
        return pauseMillis;
    }

    /** Orders whose first request was sent after this moment, and whose client heard neither yes nor no. */
    List<Heard> failedSince(long nanos) {
        return heard.stream().filter(one -> one.isFirst() && one.sentNanos() - nanos > 0
                && !LAST_WORDS.contains(one.answer())).toList();
    }

    /** How often each order was sold. */
    Map<String, Integer> sold() {
        Map<String, Integer> sold = new ConcurrentHashMap<>();
        for (String effect : effects) {
            if (effect.endsWith("/confirm")
                    || effect.endsWith("/sell") && !effects.contains(effect.replace("/sell", "/takeBack"))) {
                sold.merge(order(effect.substring(0, effect.indexOf(' '))), 1, Integer::sum);
            }
        }
        return sold;
    }

    /** Lets the clients finish, and compares what they were told with what was sold. */
    void judge() throws Exception {
        isOpen = false;
        Eventually.holds("every order has its answer", LIMIT, () -> again.isEmpty() && underWay.get() == 0);
        Eventually.holds("nothing is open", LIMIT, () -> value("select count(*) from holdfast_journal"
                + " where state not in ('COMMITTED', 'ROLLED_BACK')").equals("0"));
        Map<String, Set<String>> told = new ConcurrentHashMap<>();
        heard.stream().filter(one -> LAST_WORDS.contains(one.answer()))
                .forEach(one -> told.computeIfAbsent(one.id(), id -> ConcurrentHashMap.newKeySet())
                        .add(one.answer()));
        assertThat(told).hasSizeGreaterThan(50);
        Map<String, Integer> sold = sold();
        told.forEach((id, answers) -> assertThat(answers).as(id + " was sold " + sold.getOrDefault(id, 0) + " times")
                .containsExactly(sold.getOrDefault(id, 0) == 1 ? "YES" : sold.containsKey(id) ? "twice" : "NO"));
        assertThat(value("select count(*) from holdfast_journal where problem is not null")).as("mismatches")
                .isEqualTo("0");
    }

    @Override
    public void close() throws Exception {
        isOpen = false;
        killGuard();
        for (Gateway gateway : gateways) {
            gateway.close();
        }
        fresh.close();
        old.close();
        shop.close();
        journal.close();
        database.close();
        files.close();
    }
}
