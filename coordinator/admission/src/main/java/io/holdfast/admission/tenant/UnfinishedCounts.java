package io.holdfast.admission.tenant;

import io.holdfast.admission.settings.FlowRule;
import io.holdfast.api.internal.TenantNames;
import io.holdfast.auth.Principal;
import io.holdfast.core.Transaction;
import io.holdfast.engine.UnfinishedListener;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Counts unfinished transactions by token name and tenant. A transaction also counts for each tenant that its branches switch to. A begin or
 * registration is counted before its reply is sent. Thread-safe.
 */
public final class UnfinishedCounts {

    private static final long NEVER = Long.MIN_VALUE;

    private volatile Table table = new Table();
    private volatile long lastBeginNanos = NEVER;

    /** Returns the time since this node last applied a begin, as leader or follower; empty if it has applied none. */
    public Optional<Duration> sinceLastBegin() {
        long last = lastBeginNanos;
        return last == NEVER ? Optional.empty() : Optional.of(Duration.ofNanos(System.nanoTime() - last));
    }

    /**
     * @param service the name of the token that began the transactions, or null for all. Unlabeled ones count as the root token's
     * @param tenant  a declared tenant; empty for the transactions without one, null for all
     */
    public int count(@Nullable String service, @Nullable String tenant) {
        Row row = service == null ? table.all : table.byService.get(service);
        return row == null ? 0 : row.count(tenant);
    }

    /** The transactions that count against a rule, for a tenant as in {@link #count}. */
    public int limitedBy(FlowRule rule, @Nullable String tenant) {
        return count(rule.token(), tenant);
    }

    /** Returns a listener that counts for these tenants. The previous counts apply until it has recounted. */
    public UnfinishedListener listener(Set<String> tenants) {
        return new UnfinishedListener() {
            @Override
            public void reset(List<Transaction> unfinished) {
                Table recounted = new Table();
                unfinished.forEach(transaction -> recounted.add(transaction, tenants, 1));
                table = recounted;
            }

            @Override
            public void began(Transaction transaction) {
                lastBeginNanos = System.nanoTime();
                table.add(transaction, tenants, 1);
            }

            @Override
            public void changed(Transaction transaction) {
                table.setSwitched(transaction, SwitchedTenants.of(transaction, tenants));
            }

            @Override
            public void finished(Transaction transaction) {
                table.add(transaction, tenants, -1);
            }
        };
    }

    private static final class Table {
        final Row all = new Row();
        final Map<String, Row> byService = new ConcurrentHashMap<>();
        /** Used only on the engine's thread. */
        private final Map<String, Set<String>> switchedByGid = new HashMap<>();

        void add(Transaction transaction, Set<String> tenants, int delta) {
            String prefix = TenantNames.of(transaction.gid());
            String tenant = tenants.contains(prefix) ? prefix : "";
            String service = serviceOf(transaction);
            setSwitched(transaction, delta > 0 ? SwitchedTenants.of(transaction, tenants) : Set.of());
            all.add(tenant, delta);
            // A server without tokens accepts any name, so unused rows must not accumulate.
            if (byService.computeIfAbsent(service, name -> new Row()).add(tenant, delta) == 0) {
                byService.remove(service);
            }
        }

        void setSwitched(Transaction transaction, Set<String> tenants) {
            Set<String> counted = switchedByGid.getOrDefault(transaction.gid(), Set.of());
            if (counted.equals(tenants)) {
                return;
            }
            switchedByGid.compute(transaction.gid(), (gid, previous) -> tenants.isEmpty() ? null : tenants);
            for (Row row : List.of(all, byService.computeIfAbsent(serviceOf(transaction), name -> new Row()))) {
                // In this order, a reader never misses the transaction.
                tenants.forEach(tenant -> row.addToTenant(tenant, 1));
                counted.forEach(tenant -> row.addToTenant(tenant, -1));
            }
        }

        private static String serviceOf(Transaction transaction) {
            String label = transaction.terms().attributes().label(Principal.SERVICE_LABEL);
            return label.isEmpty() ? Principal.ROOT.name() : label;
        }
    }

    private static final class Row {
        private final AtomicInteger total = new AtomicInteger();
        private final Map<String, AtomicInteger> byTenant = new ConcurrentHashMap<>();

        /** Returns the new total. */
        int add(String tenant, int delta) {
            addToTenant(tenant, delta);
            return total.addAndGet(delta);
        }

        void addToTenant(String tenant, int delta) {
            byTenant.computeIfAbsent(tenant, name -> new AtomicInteger()).addAndGet(delta);
        }

        int count(@Nullable String tenant) {
            AtomicInteger count = tenant == null ? total : byTenant.get(tenant);
            return count == null ? 0 : count.get();
        }
    }
}
