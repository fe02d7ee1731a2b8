package shop;

import io.holdfast.api.Branch;
import io.holdfast.api.Cancel;
import io.holdfast.api.Confirm;
import io.holdfast.api.Try;

@Branch("stock")
public interface Stock {
    @Try void reserve(Order order);
    @Confirm void sell(Order order);
    @Cancel void release(Order order);
}
