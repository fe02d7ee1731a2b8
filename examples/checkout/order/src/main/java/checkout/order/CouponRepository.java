package checkout.order;

import jakarta.persistence.LockModeType;
import java.util.Optional;
import org.springframework.data.jpa.repository.JpaRepository;
import org.springframework.data.jpa.repository.Lock;

interface CouponRepository extends JpaRepository<Coupon, String> {

    @Lock(LockModeType.PESSIMISTIC_WRITE)
    Optional<Coupon> findLockedByCode(String code);

    Optional<Coupon> findFirstByCustomerAndStatusOrderByDiscountCentsDesc(String customer, Coupon.Status status);
}
