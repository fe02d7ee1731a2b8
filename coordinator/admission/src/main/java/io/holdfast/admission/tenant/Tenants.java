package io.holdfast.admission.tenant;

import io.holdfast.admission.settings.LiveSettings;
import io.holdfast.admission.settings.NamedToken;
import io.holdfast.admission.settings.Settings;
import io.holdfast.admission.step.Chain;
import io.holdfast.auth.Principal;
import io.holdfast.core.Command;
import io.holdfast.core.Reply;
import io.holdfast.engine.Coordinator;
import io.holdfast.protocol.dtm.DtmIds;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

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
    /** Folded, because a participant's barrier table may not distinguish spellings. */
    private volatile Set<String> foldedNames;

    public Tenants(LiveSettings settings, MeterRegistry registry) {
        this.settings = settings;
        this.metrics = new TenantMetrics(registry, unfinished);
        this.declared = settings.current().tenants();
        this.foldedNames = folded(declared);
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
        foldedNames = folded(tenants);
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

    private static Set<String> folded(Set<String> tenants) {
        return tenants.stream().map(DtmIds::folded).collect(Collectors.toSet());
    }

    /** The admission step that keeps a tenant's commands inside it, and callers without credentials outside. */
    public CompletableFuture<Reply> isolate(Command command, Chain chain) {
        String tenant = chain.caller().tenant();
        if (tenant != null) {
            return new TenantCommands(tenant, new RoutingCheck(tenant, branch -> reserves(tenant, branch)), chain)
                    .admit(command);
        }
        return isKeptOut(chain.caller())
                ? new AnonymousView(chain.lookups(), foldedNames).admit(command, chain)
                : chain.proceed(command);
    }

    /** Does for queries what {@link #isolate} does for commands. */
    public Coordinator viewFor(Coordinator next, Principal caller) {
        String tenant = caller.tenant();
        if (tenant != null) {
            return new TenantView(next, tenant);
        }
        return isKeptOut(caller) ? new AnonymousView(next, foldedNames) : next;
    }

    /** The admission step that counts each tenant's begins by their result. */
    public CompletableFuture<Reply> countBegin(Command command, Chain chain) {
        return metrics.countBegin(command, chain);
    }

    private boolean isKeptOut(Principal caller) {
        return !foldedNames.isEmpty() && caller.equals(Principal.TRUSTED_NETWORK);
    }

    private boolean reserves(String tenant, String branch) {
        return reservedBranches.getOrDefault(tenant, Set.of()).contains(branch);
    }
}
