package io.holdfast.tests.generated;

import java.util.ArrayList;
import java.util.List;

/**
 * The payload of every call.
 *
 * @param run     the id of the {@link Run}, which has the program
 * @param amounts one amount, in a list so that application code can mutate it
 */
record Order(long run, int account, List<Integer> amounts) {

    static Order of(Run run, int account) {
        return new Order(run.id(), account, new ArrayList<>(List.of(Call.amountOf(account))));
    }

    int amount() {
        return amounts.getFirst();
    }

    void mutate() {
        amounts.set(0, 9_999);
    }
}
