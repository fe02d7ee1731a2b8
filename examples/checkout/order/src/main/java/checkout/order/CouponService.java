package checkout.order;

import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

@Service
@Transactional
class CouponService implements Coupons {

    private final CouponRepository coupons;

    CouponService(CouponRepository coupons) {
        this.coupons = coupons;
    }

    @Override
    public void reserve(String code) {
        coupons.findLockedByCode(code).orElseThrow().reserve();
    }

    @Override
    public void redeem(String code) {
        coupons.findLockedByCode(code).orElseThrow().redeem();
    }

    @Override
    public void release(String code) {
        coupons.findLockedByCode(code).orElseThrow().release();
    }
}
