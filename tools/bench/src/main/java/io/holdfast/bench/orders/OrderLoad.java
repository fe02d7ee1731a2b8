package io.holdfast.bench.orders;

/** The number of concurrent callers, and of the items that they choose from. */
public record OrderLoad(int callers, int items) {
    static final int MAX_CALLERS = 32;

    public static final OrderLoad SPREAD = new OrderLoad(MAX_CALLERS, Table.ROWS);
    public static final OrderLoad HOT = new OrderLoad(MAX_CALLERS, 1);
    public static final OrderLoad SINGLE = new OrderLoad(1, Table.ROWS);
}
