package io.holdfast.conformance.seata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

/** One AT and one TCC test for the default tier. */
class SeataSmokeIT {

    @Test
    void atCommitsAndRollsBack() throws Exception {
        Deployment deployment = Deployment.on(Dialect.MARIADB);
        Application shop = deployment.shop();
        Account account = deployment.orders.newAccount();

        shop.transactional(account.add(5));
        assertThatThrownBy(() -> shop.transactional(account.add(20), Step.THROW))
                .hasMessageContaining("business logic");

        assertThat(account.balance()).isEqualTo(105);
    }

    @Test
    void tccConfirmsAndCancels() throws Exception {
        Deployment deployment = Deployment.on(Dialect.MARIADB);
        Application shop = deployment.shop();
        Order order = deployment.orders.newOrder();

        shop.transactional(order.action("stock"));
        assertThatThrownBy(() -> shop.transactional(order.action("payment"), Step.THROW))
                .hasMessageContaining("business logic");

        assertThat(order.effects()).containsExactly("try stock", "confirm stock", "try payment", "cancel payment");
    }
}
