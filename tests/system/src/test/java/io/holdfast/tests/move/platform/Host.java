package io.holdfast.tests.move.platform;

import io.holdfast.tests.faults.FaultNetwork;

/** The network namespaces. MariaDB, etcd, the load balancer and the operator's commands run outside them, on the bridge. */
enum Host {

    NODE_1(0), NODE_2(1), NODE_3(2), ROUTE_1(3), ROUTE_2(4), DTM(5), BANKS(6), SHOPS(7);

    /** In the {@link FaultNetwork}. */
    final int number;

    Host(int number) {
        this.number = number;
    }
}
