package io.holdfast.admission.flow;

import io.holdfast.admission.settings.LiveSettings;
import io.holdfast.admission.tenant.Holdings;
import io.holdfast.api.internal.TenantNames;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.EngineOptions;
import io.holdfast.engine.FairShare;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Divides the engine between tenants: its queues, its state, its topics and its time for searches. Thread-safe. */
public final class TenantShares {

    private final LiveSettings settings;
    private final Holdings holdings;
    private final StateShares state;
    private final SearchTime searchTime;
    /** Separate, so that a subscription does not wait for its tenant's searches. */
    private final SearchTime topicChecks;
    private final BeginWindows windows;
    private final FairShare queues = new FairShare(EngineOptions.DEFAULT.maxWaiting());

    public TenantShares(LiveSettings settings, Holdings holdings, FlowClock clock) {
        this.settings = settings;
        this.holdings = holdings;
        this.state = new StateShares(holdings);
        this.searchTime = new SearchTime(clock);
        this.topicChecks = new SearchTime(clock);
        this.windows = new BeginWindows(clock);
    }

    /**
     * Applies the shares under the current settings. Transactions and topics count for the tenant in their name, whoever sends them.
     *
     * @param tenant the caller's tenant, for which its requests and searches count; null for none
     */
    public Coordinator limit(Coordinator engine, @Nullable String tenant) {
        Set<String> tenants = settings.current().tenants();
        Coordinator shared = tenants.isEmpty()
                ? engine
                : new TopicShares(state.limit(engine, tenants), topicChecks, tenants);
        return tenant == null
                ? new SearchingCoordinator(shared, searchTime, FairShare.NO_TENANT)
                : new SearchingCoordinator(new QueueShares(shared, queues, tenant), searchTime, tenant);
    }

    /** Makes a tenant's excess begins wait. Overload control must measure that wait, so this belongs between it and the engine. */
    public Coordinator queueBegins(Coordinator engine) {
        Set<String> tenants = settings.current().tenants();
        return tenants.isEmpty() ? engine : windows.limit(engine, tenants);
    }

    /** Whether the tenant of a gid contributes so little to an overload that others should be refused first. */
    public boolean isLight(String gid) {
        return holdings.isLight(TenantNames.among(settings.current().tenants(), gid));
    }
}
