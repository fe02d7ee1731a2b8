package io.holdfast.admission.flow;

import io.holdfast.admission.settings.FlowRule;
import io.holdfast.admission.settings.Settings;
import io.holdfast.admission.tenant.UnfinishedCounts;
import io.holdfast.api.internal.TenantNames;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Indexes the rules of one settings document by token and tenant. Immutable once it is published, apart from its limiters. */
final class RuleTable {

    static final RuleTable EMPTY = new RuleTable(Set.of());

    private static final String NO_TENANT = "";

    /** @param tenant null for all together */
    private record Scope(String resource, @Nullable String tenant) {}

    private record LimiterKey(String rule, Scope scope) {}

    private final Set<String> tenants;
    private final Map<Scope, List<Limit>> limits = new HashMap<>();
    private final Map<LimiterKey, Limiter> limiters = new HashMap<>();
    private final Map<String, RuleMeters> meters = new HashMap<>();
    private final Set<String> resources = new HashSet<>();

    private RuleTable(Set<String> tenants) {
        this.tenants = tenants;
    }

    /** Returns the table for new settings. A rule with the same name keeps its limiters and counters. */
    RuleTable updated(Settings settings, UnfinishedCounts counts, MeterRegistry registry, long nowNanos) {
        RuleTable next = new RuleTable(settings.tenants());
        for (FlowRule rule : settings.flowRules()) {
            String name = rule.name();
            RuleMeters counters = RuleMeters.register(registry, name);
            next.resources.add(rule.resource());
            next.meters.put(name, counters);
            for (Scope scope : scopes(rule, settings)) {
                LimiterKey key = new LimiterKey(name, scope);
                Limiter kept = limiters.get(key);
                Limiter limiter = kept == null ? newLimiter(rule, scope, counts, nowNanos) : kept;
                next.limiters.put(key, limiter);
                next.limits.computeIfAbsent(scope, absent -> new ArrayList<>()).add(new Limit(rule, limiter, counters));
            }
        }
        meters.forEach((name, counters) -> {
            if (!next.meters.containsKey(name)) {
                counters.removeFrom(registry);
            }
        });
        return next;
    }

    private static List<Scope> scopes(FlowRule rule, Settings settings) {
        if (!rule.limitApp().equals(FlowRule.OTHER_APP)) {
            return List.of(
                    new Scope(rule.resource(), rule.limitApp().equals(FlowRule.DEFAULT_APP) ? null : rule.limitApp()));
        }
        Set<String> others = new HashSet<>(settings.tenants());
        others.add(NO_TENANT);
        for (FlowRule sibling : settings.flowRules()) {
            if (sibling.isSiblingOf(rule)) {
                others.remove(sibling.limitApp());
            }
        }
        return others.stream().map(tenant -> new Scope(rule.resource(), tenant)).toList();
    }

    private static Limiter newLimiter(FlowRule rule, Scope scope, UnfinishedCounts counts, long nowNanos) {
        return switch (rule.grade()) {
            case QPS -> new RateLimiter(nowNanos);
            case THREAD -> new UnfinishedLimiter(() -> counts.limitedBy(rule, scope.tenant()));
        };
    }

    /** Returns the declared tenant of a gid; empty for none. */
    String tenantOf(String gid) {
        String prefix = TenantNames.of(gid);
        return tenants.contains(prefix) ? prefix : NO_TENANT;
    }

    boolean limitsAnyOf(List<String> callerResources) {
        return !Collections.disjoint(resources, callerResources);
    }

    List<Limit> matching(List<String> callerResources, String gid) {
        String tenant = tenantOf(gid);
        List<Limit> found = new ArrayList<>(2);
        for (String resource : callerResources) {
            found.addAll(limits.getOrDefault(new Scope(resource, tenant), List.of()));
            found.addAll(limits.getOrDefault(new Scope(resource, null), List.of()));
        }
        return found;
    }

    /** Returns the limits of these tenants, without those that all tenants share. */
    List<Limit> ofTenants(List<String> callerResources, Set<String> names) {
        List<Limit> found = new ArrayList<>();
        for (String tenant : names) {
            for (String resource : callerResources) {
                found.addAll(limits.getOrDefault(new Scope(resource, tenant), List.of()));
            }
        }
        return found;
    }

    /** Returns the usage of each rule, ordered by name. */
    List<RuleUsage> usage(ToLongFunction<Limiter> measure) {
        Map<String, RuleUsage> byName = new TreeMap<>();
        limits.forEach((scope, ofScope) -> {
            for (Limit limit : ofScope) {
                byName.computeIfAbsent(limit.rule().name(),
                        name -> new RuleUsage(limit.rule(), limit.meters().totals(), new ArrayList<>()))
                        .scopes().add(new RuleUsage.Scope(scope.tenant(), measure.applyAsLong(limit.limiter())));
            }
        });
        return List.copyOf(byName.values());
    }

    Set<String> tenants() {
        return tenants;
    }

    Collection<Limiter> limiters() {
        return limiters.values();
    }
}
