package checkout.order;

import io.holdfast.api.Action;
import io.holdfast.api.Branch;
import io.holdfast.api.Compensate;
import java.util.UUID;

@Branch("billing")
public interface Billing {

    /** Rejects with {@code unpaid}. */
    @Action
    void collect(UUID invoiceId);

    @Compensate
    void abandon(UUID invoiceId);
}
