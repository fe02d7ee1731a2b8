package checkout.order;

import jakarta.persistence.Column;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.Id;
import jakarta.persistence.MapKeyColumn;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;

@Entity
public class Cart {

    @Id
    @GeneratedValue
    private UUID id;
    private String customer;
    @ElementCollection
    @MapKeyColumn(name = "sku")
    @Column(name = "quantity")
    private Map<String, Integer> items;
    private long totalCents;
    private String couponCode;
    /** The undecided transaction that reserves the coupon, or null without a coupon. */
    private String gid;

    protected Cart() {}

    Cart(String customer, Map<String, Integer> items, long totalCents) {
        this.customer = customer;
        this.items = new HashMap<>(items);
        this.totalCents = totalCents;
    }

    void apply(Coupon coupon, String gid) {
        this.totalCents = Math.max(0, totalCents - coupon.getDiscountCents());
        this.couponCode = coupon.getCode();
        this.gid = gid;
    }

    public UUID getId() {
        return id;
    }

    public String getCustomer() {
        return customer;
    }

    public Map<String, Integer> getItems() {
        return items;
    }

    public long getTotalCents() {
        return totalCents;
    }

    public String getCouponCode() {
        return couponCode;
    }

    public String getGid() {
        return gid;
    }
}
