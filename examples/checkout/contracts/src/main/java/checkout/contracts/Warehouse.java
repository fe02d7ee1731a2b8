package checkout.contracts;

import io.holdfast.api.Action;
import io.holdfast.api.Branch;
import io.holdfast.api.Compensate;

/** The stock, for Sagas. */
@Branch("warehouse")
public interface Warehouse {

    /** Rejects with {@code unknown-product} or {@code sold-out}. */
    @Action
    void take(String sku, int quantity);

    @Compensate
    void putBack(String sku, int quantity);
}
