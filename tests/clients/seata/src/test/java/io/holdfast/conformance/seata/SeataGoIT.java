package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** AT, TCC and XA with an unmodified seata-go. */
@Tag("nightly")
class SeataGoIT {

    private static Database orders;
    private static Application go;
    private static Application java;

    @BeforeAll
    static void start() throws Exception {
        Deployment deployment = Deployment.on(Dialect.MARIADB);
        orders = deployment.orders;
        go = GoDriver.AT.start("go-shop", deployment.server);
        java = deployment.shop();
    }

    @AfterAll
    static void stop() {
        go.close();
    }

    @Test
    void commitKeepsTheWritesAndConfirms() throws Exception {
        Account account = orders.newAccount();
        Order order = orders.newOrder();

        String xid = go.transactional(account.add(5), order.action("stock"));

        assertThat(account.balance()).isEqualTo(105);
        assertThat(order.effects()).containsExactly("try stock", "confirm stock");
        eventually(() -> assertThat(orders.undoLogs(xid)).isEmpty());
    }

    @Test
    void rollbackRestoresTheFirstValueAndCancels() throws Exception {
        Account account = orders.newAccount();
        Order order = orders.newOrder();

        assertThatThrownBy(() -> go.transactional(account.add(5), order.action("stock"), account.add(7), Step.THROW))
                .hasMessageContaining("the business logic has failed");

        assertThat(account.balance()).isEqualTo(100);
        assertThat(order.effects()).containsExactly("try stock", "cancel stock");
    }

    @Test
    void xaCommitsAndRollsBack() throws Exception {
        Account account = orders.newAccount();
        try (Application bank = GoDriver.XA.start("go-bank", Deployment.on(Dialect.MARIADB).server)) {
            bank.transactional(account.addWithXa(5));
            assertThatThrownBy(() -> bank.transactional(account.addWithXa(20), Step.THROW))
                    .hasMessageContaining("the business logic has failed");
        }

        assertThat(account.balance()).isEqualTo(105);
        assertThat(Dialect.MARIADB.preparedTransactions()).isEmpty();
    }

    // Weakness 9
    @Test
    void goAndJavaShareTheirRowLocks() throws Exception {
        Account ofJava = orders.newAccount();
        Account ofGo = orders.newAccount();
        String xid = go.join(java.begin(ofJava.add(1)), ofGo.add(1));

        assertThatThrownBy(() -> go.transactional(ofJava.add(10))).isInstanceOf(ClientException.class);
        assertThatThrownBy(() -> java.transactional(ofGo.add(10))).hasMessageContaining("Lock");

        assertThat(java.commit(xid)).isEqualTo("Committed");
        go.transactional(ofJava.add(100));
        java.transactional(ofGo.add(100));
        assertThat(List.of(ofJava.balance(), ofGo.balance())).containsOnly(201);
    }
}
