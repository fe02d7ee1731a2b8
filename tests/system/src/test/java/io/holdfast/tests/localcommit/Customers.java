package io.holdfast.tests.localcommit;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Places orders and records every response. Thread-safe. */
final class Customers {

    private static final int THREADS_PER_SHOP = 3;
    /** Each failing script occurs once in this many orders. It is coprime to the number of accounts. */
    private static final int SCRIPT_CYCLE = 31;

    private final AtomicLong lastId = new AtomicLong();
    private final Map<Order, Response> responses = new ConcurrentHashMap<>();
    private volatile boolean isLoadRunning;

    /** An order that succeeds unless there is a fault. */
    Order newOrder(int account, @Nullable Window window) {
        return new Order(lastId.incrementAndGet(), account, Order.Script.SUCCEEDS, window);
    }

    Response place(ShopProcess shop, Order order) {
        Response response = shop.place(order);
        responses.put(order, response);
        return response;
    }

    CompletableFuture<Response> placeAsync(ShopProcess shop, Order order) {
        return CompletableFuture.supplyAsync(() -> place(shop, order), Thread::startVirtualThread);
    }

    /** Places orders with all scripts until {@link #stopLoad}. The result completes after the last response. */
    CompletableFuture<Void> startLoad(List<ShopProcess> shops) {
        isLoadRunning = true;
        return CompletableFuture.allOf(IntStream.range(0, shops.size() * THREADS_PER_SHOP)
                .mapToObj(i -> CompletableFuture.runAsync(() -> placeUntilStopped(shops.get(i % shops.size())),
                        Thread::startVirtualThread))
                .toArray(CompletableFuture<?>[]::new));
    }

    /** Does not wait for the requests in flight. */
    void stopLoad() {
        isLoadRunning = false;
    }

    private void placeUntilStopped(ShopProcess shop) {
        Order.Script[] scripts = Order.Script.values();
        while (isLoadRunning) {
            long id = lastId.incrementAndGet();
            int position = Math.floorMod(id, SCRIPT_CYCLE);
            place(shop, new Order(id, Math.floorMod(id, Ledger.ACCOUNTS),
                    position < scripts.length ? scripts[position] : Order.Script.SUCCEEDS, null));
        }
    }

    /** A live view. */
    Map<Order, Response> responses() {
        return Collections.unmodifiableMap(responses);
    }
}
