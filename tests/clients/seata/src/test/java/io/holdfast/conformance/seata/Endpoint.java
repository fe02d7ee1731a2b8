package io.holdfast.conformance.seata;

/** A server that speaks Seata's protocol on the loopback address. */
interface Endpoint {

    int seataPort();

    Endpoint awaitReady();

    default String address() {
        return "127.0.0.1:" + seataPort();
    }
}
