package io.holdfast.admission.tenant;

import io.holdfast.admission.step.Chain;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.internal.TenantNames;
import io.holdfast.core.Command;
import io.holdfast.core.Reply;
import io.holdfast.engine.operations.ApiProblem;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Publishes the metrics of the declared tenants. Other gid prefixes never become labels. Thread-safe. */
final class TenantMetrics {

    private final MeterRegistry registry;
    private final UnfinishedCounts counts;
    private final Map<String, Meters> byTenant = new ConcurrentHashMap<>();

    private record Meters(Gauge unfinished, Counter passed, Counter repeated, Counter refused, Counter unknown) {

        Counter counterFor(@Nullable Reply reply, @Nullable Throwable failure) {
            if (failure != null) {
                ApiProblem problem = ApiProblem.from(failure);
                return problem == null || problem.code() == ErrorCode.UNKNOWN_OUTCOME ? unknown : refused;
            }
            if (reply instanceof Reply.Done done) {
                return done.changed() ? passed : repeated;
            }
            return refused;
        }

        TenantUsage.Begins totals() {
            return new TenantUsage.Begins((long) passed.count(), (long) repeated.count(), (long) refused.count(),
                    (long) unknown.count());
        }

        void removeFrom(MeterRegistry registry) {
            List.of(unfinished, passed, repeated, refused, unknown).forEach(registry::remove);
        }
    }

    TenantMetrics(MeterRegistry registry, UnfinishedCounts counts) {
        this.registry = registry;
        this.counts = counts;
    }

    synchronized void declare(Set<String> tenants) {
        byTenant.forEach((tenant, meters) -> {
            if (!tenants.contains(tenant)) {
                meters.removeFrom(registry);
            }
        });
        byTenant.keySet().retainAll(tenants);
        tenants.forEach(tenant -> byTenant.computeIfAbsent(tenant, this::register));
    }

    List<TenantUsage> usage() {
        return byTenant.entrySet().stream().sorted(Map.Entry.comparingByKey())
                .map(entry -> new TenantUsage(entry.getKey(), counts.count(null, entry.getKey()),
                        entry.getValue().totals()))
                .toList();
    }

    private Meters register(String tenant) {
        Gauge unfinished = Gauge.builder("holdfast.tenant.unfinished", () -> counts.count(null, tenant))
                .description("Unfinished transactions by tenant").tag("tenant", tenant).register(registry);
        return new Meters(unfinished, begins(tenant, "passed"), begins(tenant, "repeated"), begins(tenant, "refused"),
                begins(tenant, "unknown"));
    }

    private Counter begins(String tenant, String result) {
        return Counter.builder("holdfast.tenant.begins").description("Begin requests by tenant and result")
                .tags("tenant", tenant, "result", result).register(registry);
    }

    CompletableFuture<Reply> countBegin(Command command, Chain chain) {
        Meters meters = command instanceof Command.Begin begin && !byTenant.isEmpty()
                ? byTenant.get(TenantNames.of(begin.gid()))
                : null;
        return meters == null
                ? chain.proceed(command)
                : chain.proceed(command)
                        .whenComplete((reply, failure) -> meters.counterFor(reply, failure).increment());
    }
}
