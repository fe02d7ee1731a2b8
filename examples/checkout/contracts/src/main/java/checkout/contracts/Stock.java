package checkout.contracts;

import io.holdfast.api.Branch;
import io.holdfast.api.Cancel;
import io.holdfast.api.Confirm;
import io.holdfast.api.Try;
import java.util.List;

@Branch("stock")
public interface Stock {

    record Line(String sku, int quantity) {}

    /** Rejects with {@code unknown-product} or {@code sold-out}. */
    @Try
    void reserve(Line line);

    /** Takes a list, so concurrent orders share one database transaction. */
    @Confirm
    void sell(List<Line> lines);

    @Cancel
    void release(List<Line> lines);
}
