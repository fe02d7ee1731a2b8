package io.holdfast.spring;

import io.holdfast.api.Branch;
import io.holdfast.api.Cancel;
import io.holdfast.api.Confirm;
import io.holdfast.api.Try;

/** Seats of a cinema. */
@Branch("ticket")
interface Ticket {
    @Try
    void hold(String seat);

    @Confirm
    void sell(String seat);

    @Cancel
    void free(String seat);
}
