package checkout.payment;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.util.UUID;

@Entity
public class Payment {

    @Id
    private UUID orderId;
    private String customer;
    private long cents;

    protected Payment() {}

    Payment(UUID orderId, String customer, long cents) {
        this.orderId = orderId;
        this.customer = customer;
        this.cents = cents;
    }
}
