package checkout.order;

import io.holdfast.api.HoldfastException;
import io.holdfast.api.RejectedException;
import io.holdfast.client.Holdfast;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.stereotype.Service;

@Service
class CouponOffers {

    private static final Logger log = LoggerFactory.getLogger(CouponOffers.class);
    /** An offer is optional, so the customer should not wait long for it. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(2);

    private final CouponRepository repository;
    private final Coupons coupons;
    private final Holdfast holdfast;
    private final Duration holdTime;

    CouponOffers(CouponRepository repository, Coupons coupons, Holdfast holdfast,
            @Value("${checkout.coupon-hold}") Duration holdTime) {
        this.repository = repository;
        this.coupons = coupons;
        this.holdfast = holdfast;
        this.holdTime = holdTime;
    }

    /** Reserves the customer's best coupon. The coordinator releases it at the deadline if the cart is abandoned or never saved. */
    public void applyBest(Cart cart) {
        repository.findFirstByCustomerAndStatusOrderByDiscountCentsDesc(cart.getCustomer(), Coupon.Status.AVAILABLE)
                .ifPresent(coupon -> reserve(coupon, cart));
    }

    private void reserve(Coupon coupon, Cart cart) {
        try {
            String gid = holdfast.tcc().deadline(holdTime).waitUpTo(MAX_WAIT).and(coupons::reserve, coupon.getCode()).hold();
            cart.apply(coupon, gid);
        } catch (RejectedException | HoldfastException e) {
            log.info("Continuing without coupon {}: {}", coupon.getCode(), e.getMessage());
        }
    }
}
