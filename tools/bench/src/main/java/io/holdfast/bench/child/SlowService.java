package io.holdfast.bench.child;

import io.holdfast.api.Branch;
import io.holdfast.api.Cancel;
import io.holdfast.api.Confirm;
import io.holdfast.api.Try;
import io.holdfast.bench.process.ParentLink;
import io.holdfast.client.Holdfast;
import io.holdfast.fence.Fence;
import java.util.List;
import java.util.Map;

/** A service with one branch of an order. Every call takes 20 ms and no processor time. */
public final class SlowService {
    public static final List<String> BRANCHES = List.of("stock", "money");
    public static final int CALL_MILLIS = 20;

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

    private SlowService() {
    }

    /** @param arguments the branch, the URLs of the servers and the slots */
    static void serve(ParentLink parent, List<String> arguments) throws Exception {
        String branch = arguments.getFirst();
        try (Holdfast holdfast = Holdfast.connect(Map.of("holdfast.name", branch, "holdfast.server", arguments.get(1),
                "holdfast.slots", arguments.get(2)))) {
            if (branch.equals(BRANCHES.getFirst())) {
                holdfast.register(Stock.class, new SlowStock(), Fence.none());
            } else {
                holdfast.register(Money.class, new SlowMoney(), Fence.none());
            }
            parent.answer(branch);
            parent.next();
        }
    }

    private static void work() {
        try {
            Thread.sleep(CALL_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("the call was interrupted", e);
        }
    }

    private record SlowStock() implements Stock {
        @Override
        public void reserve(String item) {
            work();
        }

        @Override
        public void sell(String item) {
            work();
        }

        @Override
        public void release(String item) {
            work();
        }
    }

    private record SlowMoney() implements Money {
        @Override
        public void charge(int amount) {
            work();
        }

        @Override
        public void take(int amount) {
            work();
        }

        @Override
        public void giveBack(int amount) {
            work();
        }
    }
}
