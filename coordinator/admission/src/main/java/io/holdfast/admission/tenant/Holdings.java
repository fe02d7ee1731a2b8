package io.holdfast.admission.tenant;

import io.holdfast.api.internal.TenantNames;
import io.holdfast.core.Limits;
import io.holdfast.core.Transaction;
import io.holdfast.engine.FairShare;
import io.holdfast.engine.UnfinishedListener;
import io.holdfast.engine.dispatch.CallQueue;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** What the unfinished transactions of each tenant take of the server's limits, and what is still free. Thread-safe. */
public final class Holdings {

    /** A part of {@code limits.maxUnfinished} and {@code limits.maxLiveBytes}. */
    public record Amount(long transactions, long bytes) {
        public static final Amount NONE = new Amount(0, 0);

        public Amount plus(Amount other) {
            return new Amount(transactions + other.transactions, bytes + other.bytes);
        }

        public Amount negated() {
            return new Amount(-transactions, -bytes);
        }
    }

    private volatile Table table = new Table();
    private volatile Amount free = new Amount(Long.MAX_VALUE, Long.MAX_VALUE);

    public Amount of(String tenant) {
        return table.byTenant.getOrDefault(tenant, Amount.NONE);
    }

    public Amount free() {
        return free;
    }

    /** Whether a tenant has less than half as many open TCC and XA transactions as the average of those that have any. */
    public boolean isLight(String tenant) {
        Table current = table;
        return 2L * current.interactive.getOrDefault(tenant, 0) * current.interactive.size() < current.allInteractive;
    }

    /** Returns a listener that counts for these tenants. The previous counts apply until it has recounted. */
    UnfinishedListener listener(Set<String> tenants) {
        return new UnfinishedListener() {
            @Override
            public void reset(List<Transaction> unfinished) {
                Table recounted = new Table();
                unfinished.forEach(transaction -> recounted.add(tenantOf(transaction), transaction));
                table = recounted;
            }

            @Override
            public void began(Transaction transaction) {
                table.add(tenantOf(transaction), transaction);
            }

            @Override
            public void changed(Transaction transaction) {
                table.resize(tenantOf(transaction), transaction);
            }

            @Override
            public void finished(Transaction transaction) {
                table.remove(tenantOf(transaction), transaction);
            }

            @Override
            public void roomLeft(long transactions, long bytes) {
                free = new Amount(transactions, bytes);
            }

            private String tenantOf(Transaction transaction) {
                return TenantNames.among(tenants, transaction.gid());
            }
        };
    }

    /** Only the engine's thread changes it. */
    private static final class Table {
        final Map<String, Amount> byTenant = new ConcurrentHashMap<>();
        final Map<String, Integer> interactive = new ConcurrentHashMap<>();
        volatile int allInteractive;
        private final Map<String, Long> bytesByGid = new HashMap<>();

        void add(String tenant, Transaction transaction) {
            countInteractive(tenant, transaction, 1);
            resize(tenant, transaction);
        }

        void resize(String tenant, Transaction transaction) {
            if (!tenant.equals(FairShare.NO_TENANT)) {
                long bytes = Limits.liveBytesOf(transaction);
                Long before = bytesByGid.put(transaction.gid(), bytes);
                byTenant.merge(tenant, before == null ? new Amount(1, bytes) : new Amount(0, bytes - before),
                        Amount::plus);
            }
        }

        void remove(String tenant, Transaction transaction) {
            countInteractive(tenant, transaction, -1);
            Long bytes = bytesByGid.remove(transaction.gid());
            if (bytes != null) {
                byTenant.merge(tenant, new Amount(-1, -bytes), Amount::plus);
            }
        }

        private void countInteractive(String tenant, Transaction transaction, int delta) {
            if (CallQueue.isInteractive(transaction.kind())) {
                interactive.merge(tenant, delta, (count, change) -> count + change == 0 ? null : count + change);
                allInteractive = allInteractive + delta;
            }
        }
    }
}
