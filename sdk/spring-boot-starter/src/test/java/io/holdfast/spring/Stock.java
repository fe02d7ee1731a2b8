package io.holdfast.spring;

import io.holdfast.api.Branch;
import io.holdfast.api.Cancel;
import io.holdfast.api.Confirm;
import io.holdfast.api.Try;

@Branch("stock")
interface Stock {
    @Try
    void reserve(String item);

    @Confirm
    void sell(String item);

    @Cancel
    void release(String item);
}
