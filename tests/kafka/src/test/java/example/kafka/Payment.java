package example.kafka;

import io.holdfast.api.Action;
import io.holdfast.api.Branch;
import io.holdfast.api.Compensate;

/** The branch of the Saga recipe. */
@Branch(value = "payment", timeout = "2min")
public interface Payment {
    @Action
    void pay(String order);

    @Compensate
    void refund(String order);
}
