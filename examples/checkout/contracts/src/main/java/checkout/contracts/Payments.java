package checkout.contracts;

import io.holdfast.api.Branch;
import io.holdfast.api.Cancel;
import io.holdfast.api.Confirm;
import io.holdfast.api.Try;
import java.util.UUID;

@Branch("payments")
public interface Payments {

    /** Rejects with {@code unknown-customer} or {@code insufficient-funds}. */
    @Try
    void authorize(UUID orderId, String customer, long cents);

    @Confirm
    void capture(UUID orderId, String customer, long cents);

    @Cancel
    void release(UUID orderId, String customer, long cents);
}
