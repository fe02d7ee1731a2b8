package checkout.order;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import checkout.contracts.Payments;
import io.holdfast.api.CancelledException;
import io.holdfast.api.Operation;
import io.holdfast.api.RejectedException;
import io.holdfast.test.HoldfastTest;
import io.holdfast.test.TestCoordinator;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

/** Tests this service alone. The test coordinator stubs the branches of the other services. */
@SpringBootTest
@HoldfastTest(strict = true)
class CheckoutTest {

    @Autowired CartService carts;
    @Autowired CheckoutService checkout;
    @Autowired PurchaseOrderRepository orders;
    @Autowired CouponRepository coupons;

    @Test
    void checkoutRedeemsTheBestCouponOnce(TestCoordinator coordinator) {
        Cart cart = carts.create("alice", Map.of("tea", 2));
        assertThat(status("ALICE200")).isEqualTo(Coupon.Status.RESERVED);

        PurchaseOrder order = checkout.checkOut(cart.getId());
        coordinator.settle();

        assertThat(order.getTotalCents()).isEqualTo(700);
        assertThat(status("ALICE200")).isEqualTo(Coupon.Status.REDEEMED);
        assertThat(checkout.checkOut(cart.getId()).getId()).isEqualTo(order.getId());
    }

    @Test
    void rejectedPaymentRollsBackTheOrder(TestCoordinator coordinator) {
        Cart cart = carts.create("bob", Map.of("tea", 1));
        coordinator.on(Payments.class, Operation.TRY).rejects("insufficient-funds");

        assertThatThrownBy(() -> checkout.checkOut(cart.getId())).isInstanceOf(RejectedException.class);
        coordinator.settle();

        assertThat(orders.findByCartId(cart.getId())).isEmpty();
        assertThat(status("BOB50")).isEqualTo(Coupon.Status.AVAILABLE);
    }

    @Test
    void abandonedCartReleasesItsCoupon(TestCoordinator coordinator) {
        Cart cart = carts.create("carol", Map.of("tea", 1));

        coordinator.advance(Duration.ofMinutes(16));
        coordinator.settle();

        assertThat(status("CAROL100")).isEqualTo(Coupon.Status.AVAILABLE);
        assertThatThrownBy(() -> checkout.checkOut(cart.getId())).isInstanceOf(CancelledException.class);
        assertThat(orders.findByCartId(cart.getId())).isEmpty();
    }

    private Coupon.Status status(String code) {
        return coupons.findById(code).orElseThrow().getStatus();
    }
}
