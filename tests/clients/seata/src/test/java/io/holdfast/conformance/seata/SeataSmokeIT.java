package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** One test of each mode, the lock queue and seata-go for the default tier. */
class SeataSmokeIT {
    private final Deployment deployment = Deployment.on(Dialect.MARIADB);
    private final Server server = deployment.server.awaitReady();
    private final int unfinishedBefore = server.unfinished();
    private final Account account = deployment.orders.newAccount();
    private final Order order = deployment.orders.newOrder();

    SeataSmokeIT() throws Exception {
    }

    @AfterEach
    void nothingStaysUnfinished() {
        eventually(() -> assertThat(server.unfinished()).isLessThanOrEqualTo(unfinishedBefore));
    }

    private static void rollBack(Application application, Step... steps) {
        Step[] failing = Stream.concat(Stream.of(steps), Stream.of(Step.THROW)).toArray(Step[]::new);
        assertThatThrownBy(() -> application.transactional(failing)).hasMessageContaining("business logic");
    }

    @Test
    void atCommitsAndRollsBack() throws Exception {
        deployment.shop().transactional(account.add(5));
        rollBack(deployment.shop(), account.add(20));

        assertThat(account.balance()).isEqualTo(105);
    }

    @Test
    void tccConfirmsAndCancels() throws Exception {
        deployment.shop().transactional(order.action("stock"), order.action("stock"));
        rollBack(deployment.shop(), order.action("payment"));

        assertThat(order.effects()).containsExactly("try stock", "try stock", "confirm stock", "confirm stock",
                "try payment", "cancel payment");
    }

    @Test
    void xaCommitsAndRollsBack() throws Exception {
        Account payee = deployment.billing.newAccount();

        deployment.bank().transactional(account.addWithXa(-5), payee.addWithXa(5));
        rollBack(deployment.bank(), account.addWithXa(-20), payee.addWithXa(20));

        assertThat(List.of(account.balance(), payee.balance())).containsExactly(95, 105);
        assertThat(Dialect.MARIADB.preparedTransactions()).isEmpty();
    }

    @Test
    void serverDrivesAFailedStateMachineForward() throws Exception {
        order.fail("book car", 1);

        deployment.agency().runStateMachine("persistent", order);

        eventually(() -> assertThat(order.effects()).containsExactly("book flight", "book hotel", "book car"));
    }

    @Test
    void writerWaitsInTheQueueOfALockedRow() throws Exception {
        Application shop = deployment.shop();
        String holder = shop.begin(account.add(1));
        CompletableFuture<String> waiter = CompletableFuture.supplyAsync(() -> shop.transactional(account.add(10)));
        eventually(() -> assertThat(server.waitingLockRequests()).isPositive());

        shop.commit(holder);

        waiter.join();
        assertThat(account.balance()).isEqualTo(111);
    }

    @Test
    void goClientCommitsAndRollsBackAtAndTcc() throws Exception {
        try (Application go = GoDriver.AT.start("go-smoke", server)) {
            String xid = go.transactional(account.add(5), order.action("stock"));
            rollBack(go, account.add(20), order.action("stock"));

            eventually(() -> assertThat(deployment.orders.undoLogs(xid)).isEmpty());
        }
        assertThat(account.balance()).isEqualTo(105);
        assertThat(order.effects()).containsExactly("try stock", "confirm stock", "try stock", "cancel stock");
    }
}
