package io.holdfast.examples.demo;

/** The databases and programs that the services use. */
enum Components {
    /** Parts of the build: PostgreSQL for all services, and Java only. */
    EMBEDDED,
    /**
     * Servers of this machine: MariaDB for orders and money, PostgreSQL for goods and coupons, Redis for the hot goods. The coupon service
     * runs in Python.
     */
    REAL
}
