package checkout.contracts;

import io.holdfast.api.Branch;
import io.holdfast.api.Cancel;
import io.holdfast.api.Confirm;
import io.holdfast.api.Try;

@Branch("stock")
public interface Stock {

    /** Rejects with {@code unknown-product} or {@code sold-out}. */
    @Try
    void reserve(String sku, int quantity);

    @Confirm
    void sell(String sku, int quantity);

    @Cancel
    void release(String sku, int quantity);
}
