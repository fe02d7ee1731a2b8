package io.holdfast.admin.health;

import java.util.Locale;

/** The risks of the health report, in its order. Ids and names are stable. */
public enum Risk {
    CONTRACT_MISMATCH(1, "Branch contracts"),
    CALL_CYCLE(3, "Call cycles"),
    OUTDATED_CLIENT(4, "Client versions"),
    DEPRECATED_BRANCH(5, "Deprecated branches"),
    UNPROTECTED_BRANCH(6, "Compensation and fences"),
    IDEMPOTENCY(7, "Idempotency of participants"),
    STUCK_TRANSACTIONS(8, "Stuck transactions"),
    ORPHANED_RESERVATIONS(9, "Orphaned reservations"),
    NODES(10, "Nodes, disks and clocks"),
    MIGRATION(11, "Migration mismatches"),
    SETTINGS(12, "Settings"),
    REDIS_EVICTION(14, "Redis eviction"),
    DEGRADATION(15, "Slow participants and sustained rejections"),
    UNTRACED_TRANSACTIONS(16, "Transactions without a trace"),
    TOKENS_AND_QUOTAS(17, "Unused tokens"),
    ORPHANED_XA(18, "Orphaned XA branches"),
    MISSING_INSTANCE(19, "Branches without an instance"),
    FENCE_MISMATCH(20, "Branches with several fences"),
    ADMIN_TOKEN(21, "Services with an admin token"),
    ROW_LOCKS(22, "Blocked rollbacks and long-held row locks");

    private final int number;
    private final String title;

    Risk(int number, String title) {
        this.number = number;
        this.title = title;
    }

    public String id() {
        return "R" + number;
    }

    public String wireName() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public String title() {
        return title;
    }
}
