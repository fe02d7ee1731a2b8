package io.holdfast.test;

import io.holdfast.api.RejectedException;

/** A participant that keeps its amounts in memory. */
final class Warehouse implements Stock {

    int free = 5;
    int held;
    int sold;

    @Override
    public synchronized void reserve(String item) {
        if (free == 0) {
            throw new RejectedException("sold-out", item + " is sold out");
        }
        free--;
        held++;
    }

    @Override
    public synchronized void sell(String item) {
        held--;
        sold++;
    }

    @Override
    public synchronized void release(String item) {
        held--;
        free++;
    }

    synchronized String amounts() {
        return free + " free, " + held + " held, " + sold + " sold";
    }
}
