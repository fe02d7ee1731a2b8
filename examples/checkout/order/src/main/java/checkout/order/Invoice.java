package checkout.order;

import jakarta.persistence.Entity;
import jakarta.persistence.EnumType;
import jakarta.persistence.Enumerated;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.Id;
import java.util.UUID;

/** An order that is paid later, through an external payment provider. */
@Entity
public class Invoice {

    public enum Status { UNPAID, PAID, RELEASED }

    @Id
    @GeneratedValue
    private UUID id;
    @Enumerated(EnumType.STRING)
    private Status status = Status.UNPAID;
    /** Why it was released, such as {@code unpaid} or {@code sold-out}. */
    private String reason;

    void pay() {
        status = Status.PAID;
    }

    void release(String reason) {
        this.status = Status.RELEASED;
        this.reason = reason;
    }

    public UUID getId() {
        return id;
    }

    public Status getStatus() {
        return status;
    }

    public String getReason() {
        return reason;
    }
}
