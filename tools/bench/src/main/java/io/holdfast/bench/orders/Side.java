package io.holdfast.bench.orders;

/** The two sides of a comparison. */
enum Side {
    BASELINE,
    HOLDFAST
}
