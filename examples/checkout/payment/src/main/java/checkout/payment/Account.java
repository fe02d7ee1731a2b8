package checkout.payment;

import io.holdfast.api.RejectedException;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;

@Entity
public class Account {

    @Id
    private String customer;
    private long availableCents;
    private long reservedCents;

    protected Account() {}

    void reserve(long cents) {
        if (cents > availableCents) {
            throw new RejectedException("insufficient-funds", customer + " cannot pay " + cents + " cents");
        }
        availableCents -= cents;
        reservedCents += cents;
    }

    void capture(long cents) {
        reservedCents -= cents;
    }

    void release(long cents) {
        reservedCents -= cents;
        availableCents += cents;
    }

    public long getAvailableCents() {
        return availableCents;
    }

    public long getReservedCents() {
        return reservedCents;
    }
}
