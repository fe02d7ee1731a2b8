package io.holdfast.test;

import io.holdfast.api.Branch;
import io.holdfast.api.Cancel;
import io.holdfast.api.Confirm;
import io.holdfast.api.Try;

@Branch("money")
interface Money {
    /** What is held. */
    record Hold(String account, long amount) {}

    @Try
    Hold charge(long amount);

    @Confirm
    void collect(Hold hold);

    @Cancel
    void refund(long amount);
}
