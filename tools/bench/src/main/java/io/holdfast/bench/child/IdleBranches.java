package io.holdfast.bench.child;

import io.holdfast.api.Branch;
import io.holdfast.api.Cancel;
import io.holdfast.api.Confirm;
import io.holdfast.api.Try;
import io.holdfast.bench.measure.Callers;
import io.holdfast.client.Holdfast;
import io.holdfast.client.Outcome;
import io.holdfast.fence.Fence;
import java.util.concurrent.TimeUnit;

/** The two branches of an order, without a database or a fence, so that only the coordination is measured. */
public final class IdleBranches {

    private static final int PRICE = 450;

    /** The first branch. */
    @Branch("stock")
    public interface Stock {

        @Try
        void reserve(String item);

        @Confirm
        void sell(String item);

        @Cancel
        void release(String item);
    }

    /** The second branch. */
    @Branch("money")
    public interface Money {

        @Try
        void charge(int amount);

        @Confirm
        void take(int amount);

        @Cancel
        void giveBack(int amount);
    }

    private IdleBranches() {
    }

    /** @param callMillis the time for which each call sleeps */
    public static Stock registerStock(Holdfast holdfast, int callMillis) {
        return holdfast.register(Stock.class, new IdleStock(callMillis), Fence.none());
    }

    /** @param callMillis the time for which each call sleeps */
    public static Money registerMoney(Holdfast holdfast, int callMillis) {
        return holdfast.register(Money.class, new IdleMoney(callMillis), Fence.none());
    }

    public static Outcome<Void> order(Holdfast holdfast, Stock stock, Money money) {
        return holdfast.tcc().and(stock::reserve, "tea").and(money::charge, PRICE).run();
    }

    /** Registers both branches without a delay. Returns a task that places one order, and fails unless it is confirmed. */
    public static Runnable localOrders(Holdfast holdfast) {
        Stock stock = registerStock(holdfast, 0);
        Money money = registerMoney(holdfast, 0);
        return () -> {
            Outcome<Void> outcome = order(holdfast, stock, money);
            if (!(outcome instanceof Outcome.Confirmed)) {
                throw new IllegalStateException("not confirmed: " + outcome);
            }
        };
    }

    private static void sleep(int millis) {
        if (millis > 0) {
            Callers.parkUntil(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis));
        }
    }

    private record IdleStock(int callMillis) implements Stock {

        @Override
        public void reserve(String item) {
            sleep(callMillis);
        }

        @Override
        public void sell(String item) {
            sleep(callMillis);
        }

        @Override
        public void release(String item) {
            sleep(callMillis);
        }
    }

    private record IdleMoney(int callMillis) implements Money {

        @Override
        public void charge(int amount) {
            sleep(callMillis);
        }

        @Override
        public void take(int amount) {
            sleep(callMillis);
        }

        @Override
        public void giveBack(int amount) {
            sleep(callMillis);
        }
    }
}
