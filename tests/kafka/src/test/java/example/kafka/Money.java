package example.kafka;

import io.holdfast.api.Branch;
import io.holdfast.api.Cancel;
import io.holdfast.api.Confirm;
import io.holdfast.api.Try;

/** The branch of the TCC recipe. */
@Branch(value = "money", timeout = "2min")
public interface Money {
    @Try
    void charge(String order);

    @Confirm
    void settle(String order);

    @Cancel
    void refund(String order);
}
