package checkout.order;

import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.Id;
import java.util.UUID;

/** Needs no "pending" status: the row exists if and only if the global transaction is confirmed. */
@Entity
public class PurchaseOrder {

    @Id
    @GeneratedValue
    private UUID id;
    private UUID cartId;
    private long totalCents;

    protected PurchaseOrder() {}

    PurchaseOrder(Cart cart) {
        this.cartId = cart.getId();
        this.totalCents = cart.getTotalCents();
    }

    public UUID getId() {
        return id;
    }

    public long getTotalCents() {
        return totalCents;
    }
}
