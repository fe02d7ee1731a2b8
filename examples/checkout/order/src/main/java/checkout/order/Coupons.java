package checkout.order;

import io.holdfast.api.Branch;
import io.holdfast.api.Cancel;
import io.holdfast.api.Confirm;
import io.holdfast.api.Try;

@Branch("coupons")
public interface Coupons {

    /** Rejects with {@code coupon-taken}. */
    @Try
    void reserve(String code);

    @Confirm
    void redeem(String code);

    @Cancel
    void release(String code);
}
