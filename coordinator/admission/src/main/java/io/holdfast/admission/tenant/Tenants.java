package io.holdfast.admission.tenant;

import io.holdfast.admission.settings.LiveSettings;
import io.holdfast.admission.settings.NamedToken;
import io.holdfast.admission.settings.Settings;
import io.holdfast.engine.Coordinator;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Applies the declared tenants to a node. Nothing is counted until the settings have a tenant or a flow rule. Thread-safe. */
public final class Tenants {

    private final LiveSettings settings;
    private final UnfinishedCounts unfinished = new UnfinishedCounts();
    private final Holdings holdings = new Holdings();
    private final TenantMetrics metrics;

    /** Guarded by {@link LiveSettings}, which runs one listener at a time. */
    private Set<String> declared;
    private boolean isCounting;
    /** By tenant. */
    private volatile Map<String, Set<String>> reservedBranches = Map.of();

    public Tenants(LiveSettings settings, MeterRegistry registry) {
        this.settings = settings;
        this.metrics = new TenantMetrics(registry, unfinished);
        this.declared = settings.current().tenants();
    }

    public UnfinishedCounts unfinished() {
        return unfinished;
    }

    public Holdings holdings() {
        return holdings;
    }

    /** Returns the declared tenants, ordered by name. */
    public List<TenantUsage> usage() {
        return metrics.usage();
    }

    /** Follows the engine and the settings. Call it once, before requests are served. */
    public void start(Coordinator engine) {
        settings.onChange(next -> apply(engine, next));
    }

    private void apply(Coordinator engine, Settings next) {
        Set<String> tenants = next.tenants();
        reservedBranches = reservationsIn(next);
        metrics.declare(tenants);
        if (isCounting ? !tenants.equals(declared) : needsCounts(next)) {
            isCounting = true;
            engine.reportUnfinishedTo(unfinished.listener(tenants).andThen(holdings.listener(tenants)));
        }
        Set<String> added = new HashSet<>(tenants);
        added.removeAll(declared);
        declared = tenants;
        if (!added.isEmpty()) {
            var unused = new ReusedNameCheck(engine, added, System.currentTimeMillis()).start();
        }
    }

    private static Map<String, Set<String>> reservationsIn(Settings settings) {
        Map<String, Set<String>> reserved = new HashMap<>();
        for (NamedToken token : settings.tokens().values()) {
            String tenant = token.tenant();
            if (tenant != null) {
                reserved.computeIfAbsent(tenant, name -> new HashSet<>()).addAll(token.branches());
            }
        }
        return reserved;
    }

    private static boolean needsCounts(Settings settings) {
        return !settings.tenants().isEmpty()
                || !settings.flowRules().isEmpty();
    }

    /**
     * Returns a caller's view of the coordinator under the current settings.
     *
     * @param tenant the caller's tenant; null for a caller that reaches all tenants
     */
    public Coordinator viewFor(Coordinator next, @Nullable String tenant) {
        // Counting comes after isolation, so that one tenant's requests cannot change another's metrics.
        Set<String> tenants = settings.current().tenants();
        Coordinator counted = tenants.isEmpty() ? next : new NestedTenantCheck(metrics.countingBegins(next), tenants);
        return tenant == null
                ? counted
                : new TenantCoordinator(counted, tenant, new RoutingCheck(tenant, branch -> reserves(tenant, branch)));
    }

    /** Restricts the view of a caller that is admitted only by its address. */
    public Coordinator withoutCredentials(Coordinator view) {
        Set<String> tenants = settings.current().tenants();
        return tenants.isEmpty() ? view : new AnonymousCoordinator(view, tenants);
    }

    private boolean reserves(String tenant, String branch) {
        return reservedBranches.getOrDefault(tenant, Set.of()).contains(branch);
    }
}
