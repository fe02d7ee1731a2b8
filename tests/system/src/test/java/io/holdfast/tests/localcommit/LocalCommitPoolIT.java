package io.holdfast.tests.localcommit;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fence.Dialect;
import io.holdfast.tests.process.Eventually;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** With open-in-view, requests hold every connection of the pool. Neither their Trys nor their commits may need another one. */
@Tag("nightly")
class LocalCommitPoolIT {

    private static final int REQUESTS = 50;

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void fiftyConcurrentRequestsCompleteWithTenConnections(Dialect dialect,
            @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws Exception {
        try (Deployment deployment = new Deployment(dialect, directory, 1, Duration.ofSeconds(30))) {
            Customers customers = new Customers();
            // Without a warm-up, so that lazy initialization also meets an exhausted pool.
            placeConcurrently(deployment, customers, Ledger.ACCOUNTS);
            placeConcurrently(deployment, customers, 1);
        }
    }

    private static void placeConcurrently(Deployment deployment, Customers customers, int accounts) throws Exception {
        ShopProcess shop = deployment.shops.getFirst();
        List<Order> orders = IntStream.range(0, REQUESTS)
                .mapToObj(i -> customers.newOrder(i % accounts, Window.BEFORE_TRYS)).toList();
        List<CompletableFuture<Response>> responses = orders.stream().map(order -> customers.placeAsync(shop, order))
                .toList();
        // A response before the release is a failure, which the assertion below reports.
        Eventually.holds("every request holds or awaits a connection", Deployment.TIMEOUT,
                () -> responses.stream().anyMatch(CompletableFuture::isDone)
                        || (orders.stream().filter(deployment.breakpoints::isReached).count() == Shop.POOL_SIZE
                                && shop.threadsAwaitingConnection() >= REQUESTS - Shop.POOL_SIZE));
        for (Order order : orders) {
            deployment.breakpoints.release(order);
        }

        assertThat(responses.stream().map(CompletableFuture::join))
                .filteredOn(response -> response.type() != Response.Type.SUCCESS)
                .as("unsuccessful orders on %d accounts", accounts).isEmpty();
        deployment.awaitAllFinished();
        deployment.data.verify(customers.responses());
    }
}
