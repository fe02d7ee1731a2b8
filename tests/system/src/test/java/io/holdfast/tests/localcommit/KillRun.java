package io.holdfast.tests.localcommit;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.api.State;
import io.holdfast.tests.process.Eventually;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Suspends an order in a window while others are in flight, kills a process, and checks the recovery of that order. */
final class KillRun {

    enum Victim {
        COORDINATOR, DATABASE, CALLER
    }

    /**
     * One SIGKILL.
     *
     * @param restartsFirst whether the victim restarts before the order continues. Otherwise the order meets the outage. For the caller,
     *                      this selects whether all instances are killed, or another instance has to finish the transaction
     */
    record Kill(Victim victim, Window window, boolean restartsFirst) {}

    private record Suspended(Order order, String gid, CompletableFuture<Response> response) {}

    /** On a busy machine, the deadline or the commit check can end a window before the test has inspected it. */
    private static final int MAX_ATTEMPTS = 5;
    private static final long RETRY_MILLIS = 500;

    private final Deployment deployment;
    private final Customers customers;
    private final ShopProcess caller;

    KillRun(Deployment deployment, Customers customers) {
        this.deployment = deployment;
        this.customers = customers;
        this.caller = deployment.shops.getFirst();
    }

    /** Fails unless the kill hits its window. */
    void run(Kill kill, int ordersBefore) throws Exception {
        int target = customers.responses().size() + ordersBefore;
        CompletableFuture<Void> load = customers.startLoad(deployment.shops);
        Suspended suspended;
        try {
            Eventually.holds(target + " orders", Deployment.TIMEOUT.plusSeconds(ordersBefore),
                    () -> customers.responses().size() >= target || load.isDone());
            suspended = suspend(kill.window());
        } finally {
            // Orders during an outage would fail at once and use up the count.
            customers.stopLoad();
        }
        sigkill(kill);
        if (!kill.restartsFirst()) {
            deployment.breakpoints.release(suspended.order());
            suspended.response().join();
            if (kill.victim() == Victim.CALLER) {
                deployment.awaitFinished(suspended.gid());
            }
        }
        restart(kill);
        deployment.breakpoints.release(suspended.order());
        load.join();
        verify(kill, suspended);
        awaitService();
    }

    /** Waits until an order succeeds on each instance. */
    void awaitService() throws Exception {
        for (ShopProcess shop : deployment.shops) {
            Eventually.holds("an order succeeds", Deployment.TIMEOUT, () -> {
                Response response = customers.place(shop, customers.newOrder(0, null));
                if (response.type() != Response.Type.SUCCESS) {
                    System.out.println("waiting for the shop: " + response);
                    Eventually.pass(RETRY_MILLIS);
                }
                return response.type() == Response.Type.SUCCESS;
            });
        }
    }

    private Suspended suspend(Window window) throws Exception {
        Breakpoints breakpoints = deployment.breakpoints;
        List<Response> missed = new ArrayList<>();
        while (missed.size() < MAX_ATTEMPTS) {
            Order order = customers.newOrder(0, window);
            CompletableFuture<Response> response = customers.placeAsync(caller, order);
            Eventually.holds(order + " reaches its window", Deployment.TIMEOUT, () -> breakpoints.isReached(order)
                    || (response.isDone() && response.join().type() != Response.Type.SUCCESS));
            if (breakpoints.isReached(order) && isIn(window, order, breakpoints.gid(order))) {
                return new Suspended(order, breakpoints.gid(order), response);
            }
            breakpoints.release(order);
            missed.add(response.join());
        }
        throw new AssertionError("no order was observed in the window " + window + ": " + missed);
    }

    /** Queries the database and the coordinator, so that a misplaced breakpoint cannot count as a hit. */
    private boolean isIn(Window window, Order order, String gid) throws Exception {
        if (deployment.data.hasRow(order) != window.isCommitted() || deployment.data.hasConfirmedBranch(order)) {
            return false;
        }
        JsonNode transaction = deployment.transaction(gid);
        State state = State.valueOf(transaction.required("state").asText());
        return window == Window.REPORTED
                ? state == State.CONFIRMING
                : state == State.TRYING
                        && transaction.required("waitReason").asText().equals("prepared") == window.isPrepared();
    }

    private void sigkill(Kill kill) throws Exception {
        switch (kill.victim()) {
            case CALLER -> instances(kill).forEach(ShopProcess::sigkill);
            case COORDINATOR -> deployment.coordinator.sigkill();
            case DATABASE -> deployment.database.sigkill();
        }
    }

    private void restart(Kill kill) throws Exception {
        switch (kill.victim()) {
            case CALLER -> {
                for (ShopProcess shop : instances(kill)) {
                    shop.startAgain();
                }
            }
            case COORDINATOR -> {
                deployment.coordinator.startAgain();
                deployment.coordinator.awaitListening();
            }
            case DATABASE -> deployment.database.startAgain();
        }
    }

    private List<ShopProcess> instances(Kill kill) {
        return kill.restartsFirst() ? deployment.shops : List.of(caller);
    }

    private void verify(Kill kill, Suspended suspended) throws Exception {
        Response response = suspended.response().join();
        State state = deployment.awaitFinished(suspended.gid());
        String result = kill + ": order " + suspended.order().id() + " is " + state + " after " + response;
        System.out.println(result);

        boolean hasRow = deployment.data.hasRow(suspended.order());
        assertThat(state).as(result).isEqualTo(hasRow ? State.CONFIRMED : State.CANCELLED);
        // Only a kill of the coordinator leaves an open database transaction able to commit.
        if (kill.window().isCommitted() || kill.victim() != Victim.COORDINATOR) {
            assertThat(hasRow).as(result).isEqualTo(kill.window().isCommitted());
        }
        if (kill.window() == Window.COMMIT_RESPONSE_LOST && kill.victim() != Victim.CALLER) {
            assertThat(response.type()).as(result).isEqualTo(Response.Type.UNKNOWN);
        }
    }
}
