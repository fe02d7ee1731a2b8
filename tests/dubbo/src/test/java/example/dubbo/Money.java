package example.dubbo;

import io.holdfast.api.Branch;
import io.holdfast.api.Cancel;
import io.holdfast.api.Confirm;
import io.holdfast.api.Try;

/** A branch that is also exported as a Dubbo service. */
@Branch(value = "money", timeout = "30s")
public interface Money {
    @Try
    void charge(String order);

    @Confirm
    void settle(String order);

    @Cancel
    void refund(String order);
}
