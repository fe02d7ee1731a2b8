package io.holdfast.tests.localcommit;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.api.State;
import io.holdfast.components.FreePort;
import io.holdfast.fence.Dialect;
import io.holdfast.testkit.component.OwnSite;
import io.holdfast.tests.process.ApiWire;
import io.holdfast.tests.process.Eventually;
import io.holdfast.tests.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Assertions;

/** A coordinator, a database server, the payment service and instances of the shop. No operator helps them to recover. */
final class Deployment implements AutoCloseable {

    /** For every wait. It covers a restart and the exponential backoff that follows it on a busy machine. */
    static final Duration TIMEOUT = Duration.ofMinutes(4);

    private static final String UNFINISHED = "transactions?limit=1&state=TRYING&state=CONFIRMING&state=CANCELLING";
    private static final long POLL_MILLIS = 200;

    final Breakpoints breakpoints;
    final DatabaseProcess database;
    final ServerProcess coordinator;
    final BusinessData data;
    final List<ShopProcess> shops = new ArrayList<>();

    private final List<AutoCloseable> resources = new ArrayList<>();
    private final ApiWire api;

    Deployment(Dialect dialect, Path directory, int instances, Duration deadline) throws Exception {
        try {
            Path signals = Files.createDirectory(directory.resolve("breakpoints"));
            breakpoints = new Breakpoints(signals);
            coordinator = own(ServerProcess.start(directory.resolve("coordinator"), FreePort.choose()));
            api = own(new ApiWire(coordinator.url()));
            database = own(new DatabaseProcess(dialect, own(OwnSite.create("orders"))));
            String shopUrl = database.create("shop");
            String paymentsUrl = database.create("payments");
            data = new BusinessData(shopUrl, paymentsUrl);
            coordinator.awaitListening();
            for (int i = 0; i < instances; i++) {
                shops.add(own(new ShopProcess(directory, List.of("--holdfast.server=" + coordinator.url(),
                        "--holdfast.deadline=" + deadline.toSeconds() + "s", "--shop.database=" + shopUrl,
                        "--shop.breakpoints=" + signals))));
            }
            own(new Payments(coordinator.url(), paymentsUrl, breakpoints));
            for (ShopProcess shop : shops) {
                shop.awaitReady();
            }
        } catch (Exception | AssertionError e) {
            close();
            throw e;
        }
    }

    private <T extends AutoCloseable> T own(T resource) {
        resources.add(resource);
        return resource;
    }

    JsonNode transaction(String gid) throws IOException, InterruptedException {
        return api.transaction(gid);
    }

    /** Returns the final state. */
    State awaitFinished(String gid) throws Exception {
        Eventually.holds(gid + " finishes", TIMEOUT, () -> {
            Eventually.pass(POLL_MILLIS);
            return Set.of(State.CONFIRMED, State.CANCELLED).contains(State.valueOf(api.state(gid)));
        });
        return State.valueOf(api.state(gid));
    }

    void awaitAllFinished() throws Exception {
        Eventually.holds("all transactions finish", TIMEOUT, () -> {
            JsonNode unfinished = api.get(UNFINISHED).json().required("transactions");
            for (JsonNode transaction : unfinished) {
                awaitFinished(transaction.required("gid").asText());
            }
            return unfinished.isEmpty();
        });
    }

    @Override
    public void close() {
        Assertions.assertAll(resources.reversed().stream().map(resource -> resource::close));
    }
}
