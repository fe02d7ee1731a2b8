package io.holdfast.bench.orders;

import io.holdfast.bench.measure.Callers;
import io.holdfast.bench.measure.CpuTime;
import io.holdfast.bench.measure.Measured;
import io.holdfast.bench.process.ParentLink;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAdder;

/** The child process behind an {@link OrderJvm}. It opens one shop after another, so they share its compiled code. */
public final class OrderApplication {
    /** The result of a round. The number of orders includes those outside the measured interval. */
    record Placed(long orders, Measured measured) {}

    private OrderApplication() {
    }

    /** The first request opens a shop, further ones run rounds, and an empty one closes it. */
    public static void serve(ParentLink parent) throws IOException, InterruptedException {
        while (true) {
            List<String> open = next(parent);
            try (Shop shop = new Shop(Role.valueOf(open.get(0)), open.get(1), number(open, 2), number(open, 3))) {
                parent.answer(shop.port());
                for (List<String> round = next(parent); !round.isEmpty(); round = next(parent)) {
                    parent.answer("started");
                    parent.answer(run(shop, Side.valueOf(round.get(0)), number(round, 1),
                            new Callers.Plan(number(round, 2), number(round, 3), number(round, 4))));
                }
            }
            parent.answer("closed");
        }
    }

    private static List<String> next(ParentLink parent) throws IOException, InterruptedException {
        return List.of(parent.next(String[].class));
    }

    private static Placed run(Shop shop, Side side, int items, Callers.Plan plan)
            throws IOException, InterruptedException {
        LongAdder orders = new LongAdder();
        Measured measured = Callers.run(plan, Thread.ofPlatform().name("caller-", 0), CpuTime.ofThisProcess(),
                (caller, round) -> {
                    ThreadLocalRandom random = ThreadLocalRandom.current();
                    shop.order(side, caller, random.nextInt(items), random.nextInt(Table.ROWS));
                    orders.increment();
                });
        return new Placed(orders.sum(), measured);
    }

    private static int number(List<String> request, int index) {
        return Integer.parseInt(request.get(index));
    }
}
