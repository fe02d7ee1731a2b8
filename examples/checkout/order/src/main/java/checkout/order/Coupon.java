package checkout.order;

import io.holdfast.api.RejectedException;
import jakarta.persistence.Entity;
import jakarta.persistence.EnumType;
import jakarta.persistence.Enumerated;
import jakarta.persistence.Id;

@Entity
public class Coupon {

    public enum Status { AVAILABLE, RESERVED, REDEEMED }

    @Id
    private String code;
    private String customer;
    private long discountCents;
    @Enumerated(EnumType.STRING)
    private Status status;

    protected Coupon() {}

    void reserve() {
        if (status != Status.AVAILABLE) {
            throw new RejectedException("coupon-taken", "Coupon " + code + " is not available");
        }
        status = Status.RESERVED;
    }

    void redeem() {
        status = Status.REDEEMED;
    }

    void release() {
        status = Status.AVAILABLE;
    }

    public String getCode() {
        return code;
    }

    public long getDiscountCents() {
        return discountCents;
    }

    public Status getStatus() {
        return status;
    }
}
