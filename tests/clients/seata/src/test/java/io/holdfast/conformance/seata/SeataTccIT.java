package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** TCC branches, also with killed processes. */
@Tag("nightly")
@ParameterizedClass
@MethodSource(Dialect.SELECTED)
class SeataTccIT {

    private final Deployment deployment;
    private final Application shop;
    private final Order order;

    SeataTccIT(Dialect dialect) throws Exception {
        deployment = Deployment.on(dialect);
        shop = deployment.shop();
        order = deployment.orders.newOrder();
    }

    // Scenario 1
    @Test
    void commitConfirmsEachBranchOnceBeforeItReturns() throws Exception {
        String xid = shop.begin(order.action("stock"), order.action("payment"));

        assertThat(shop.commit(xid)).isEqualTo("Committed");

        assertThat(order.effects()).containsExactlyInAnyOrder("try stock", "try payment", "confirm stock",
                "confirm payment");
    }

    // Scenario 1
    @Test
    void confirmReceivesTheContextThatTryHasReported() throws Exception {
        assumeTrue(ClientVersion.SELECTED.isAtLeast("1.5"), "older clients cannot report a context");

        shop.transactional(order.action("receipt"));

        assertThat(order.effects()).containsExactly("try receipt", "confirm receipt R-7");
    }

    @Test
    void orderWithTwoBranchesOfOneActionLeavesNothingUnfinished() throws Exception {
        int before = deployment.server.unfinished();
        Order secondLine = deployment.orders.newOrder();

        shop.transactional(order.action("stock"), secondLine.action("stock"));

        assertThat(List.of(order.effects(), secondLine.effects())).containsOnly(List.of("try stock", "confirm stock"));
        eventually(() -> assertThat(deployment.server.unfinished()).isLessThanOrEqualTo(before));
    }

    // Scenario 2
    @Test
    void rollbackCancelsEachBranch() throws Exception {
        String xid = shop.begin(order.action("stock"), order.action("payment"));

        assertThat(shop.rollback(xid)).isEqualTo("Rollbacked");

        assertThat(order.effects()).containsExactlyInAnyOrder("try stock", "try payment", "cancel stock",
                "cancel payment");
    }

    // Scenario 3
    @Test
    void failedTryIsCancelledWithTheEarlierBranches() throws Exception {
        order.fail("try payment", 1);

        assertThatThrownBy(() -> shop.transactional(order.action("stock"), order.action("payment")))
                .hasMessageContaining("planned failure");

        assertThat(order.effects()).containsExactlyInAnyOrder("try stock", "cancel stock", "cancel payment");
    }

    // Scenario 4
    @Test
    void timeoutCancelsTheTransactionOfAKilledLauncher() throws Exception {
        try (Application launcher = deployment.start("launcher")) {
            shop.join(launcher.begin(5_000), order.action("stock"));
        }

        eventually(() -> assertThat(order.effects()).containsExactly("try stock", "cancel stock"));
    }

    @Test
    void commitAfterTheTimeoutThrows() throws Exception {
        String xid = shop.join(shop.begin(3_000), order.action("stock"));
        eventually(() -> assertThat(order.effects()).contains("cancel stock"));

        assertThatThrownBy(() -> shop.commit(xid)).hasMessageContaining("Failed to report global commit");
        assertThatThrownBy(() -> shop.join(xid, order.action("payment"))).isInstanceOf(ClientException.class);

        assertThat(order.effects()).containsExactly("try stock", "cancel stock");
    }

    @Test
    void annotatedMethodThatExceedsItsTimeoutThrows() throws Exception {
        order.exceedTimeoutAt("try stock");
        try (Application slow = deployment.start("tardy", "driver.actions=Stock", "driver.machineTimeoutMillis=5000",
                "client.tm.defaultGlobalTransactionTimeout=5000")) {
            assertThatThrownBy(() -> slow.transactional(order.action("stock"))).isInstanceOf(ClientException.class);

            eventually(() -> assertThat(order.effects()).containsExactlyInAnyOrder("try stock", "cancel stock"));
        }
    }

    @Test
    void rollbackAfterACommitThrowsWithoutWaitingForATimeout() {
        String xid = shop.begin(order.action("stock"));
        shop.commit(xid);

        assertThatThrownBy(() -> shop.rollback(xid)).hasMessageContaining("ClassCastException");
    }

    // Scenario 5
    @Test
    void failedConfirmIsRepeatedAndNeverCancelled() throws Exception {
        order.fail("confirm stock", 3);

        assertThat(shop.commit(shop.begin(order.action("stock")))).isIn("Committed", "CommitRetrying");

        eventually(() -> assertThat(order.effects()).containsExactly("try stock", "confirm stock"));
        assertThat(order.remainingFailures()).isZero();
    }

    // Scenario 6
    @Test
    void restartedParticipantReceivesTheConfirm() throws Exception {
        String xid = shop.begin();
        try (Application warehouse = deployment.start("warehouse", "driver.actions=Stock")) {
            warehouse.join(xid, order.action("stock"));
        }
        try (Application _ = deployment.start("warehouse", "driver.actions=Stock")) {
            assertThat(shop.commit(xid)).isEqualTo("Committed");
        }

        assertThat(order.effects()).containsExactly("try stock", "confirm stock");
    }

    // Scenarios 5 and 7; weaknesses 10 and 11
    @Test
    void stuckBranchIsConfirmedBeforeLaterOnesAfterAServerKill() throws Exception {
        order.failUntilRepaired("confirm stock");
        String xid = shop.begin(order.action("stock"), order.action("payment"));

        assertThat(shop.commit(xid)).isEqualTo("CommitRetrying");

        assertThat(order.effects()).containsExactly("try stock", "try payment");
        assertThat(Integer.MAX_VALUE - order.remainingFailures()).as("attempts in ten seconds").isBetween(2, 8);

        deployment.server.kill();
        order.repair();
        deployment.killAndRestartServer();

        eventually(() -> assertThat(order.effects()).containsExactly("try stock", "try payment", "confirm stock",
                "confirm payment"));
    }

    // Scenario 8; weakness 4
    @Test
    void commitSucceedsAgainAfterItsResponseWasLost() throws Exception {
        String xid = shop.begin(order.action("stock"));
        try (RawClient lost = RawClient.java(deployment.server, "shop")) {
            lost.send(Requests.commit(xid));
            eventually(() -> assertThat(shop.status(xid)).isEqualTo("Committed"));
        }

        assertThat(shop.commit(xid)).isEqualTo("Committed");

        assertThat(order.effects()).containsExactly("try stock", "confirm stock");
    }

    // Scenario 9; weakness 1
    @Test
    void branchOfADeadProcessWaitsWithoutHarmingItsSibling() throws Exception {
        try (Application sibling = deployment.start("depot", "driver.actions=Payment")) {
            String xid = shop.begin();
            try (Application owner = deployment.start("depot", "driver.actions=Stock")) {
                owner.join(xid, order.action("stock"));
            }
            assertThat(shop.commit(xid)).isEqualTo("CommitRetrying");

            sibling.transactional(order.action("payment"));
            assertThat(order.effects()).containsExactly("try stock", "try payment", "confirm payment");

            try (Application _ = deployment.start("depot", "driver.actions=Stock")) {
                eventually(() -> assertThat(order.effects()).containsOnlyOnce("confirm stock").hasSize(4));
            }
        }
    }
}
