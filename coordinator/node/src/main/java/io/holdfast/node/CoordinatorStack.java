package io.holdfast.node;

import io.holdfast.admission.access.AuthorizedCoordinator;
import io.holdfast.admission.flow.FlowControl;
import io.holdfast.admission.flow.OverloadControl;
import io.holdfast.admission.flow.TenantShares;
import io.holdfast.admission.tenant.Tenants;
import io.holdfast.auth.Principal;
import io.holdfast.delivery.ParticipantRouter;
import io.holdfast.engine.Coordinator;
import io.holdfast.runtime.trace.PhaseLog;

/**
 * Stacks the decorators between a caller and the engine. A command passes tracing and auditing, which are added for each request, then
 * access checks, tenant isolation, branch admission, overload control, flow rules and the tenants' shares. Stacks are cached for each principal and rebuilt when the settings change, so decorators
 * keep their state elsewhere.
 */
final class CoordinatorStack {

    private final boolean hasSettings;
    private final Tenants tenants;
    private final TenantShares shares;
    private final FlowControl flow;
    private final OverloadControl overload;
    private final ParticipantRouter workers;

    CoordinatorStack(boolean hasSettings, Tenants tenants, TenantShares shares, FlowControl flow,
            OverloadControl overload,
            ParticipantRouter workers) {
        this.hasSettings = hasSettings;
        this.tenants = tenants;
        this.shares = shares;
        this.flow = flow;
        this.overload = overload;
        this.workers = workers;
    }

    Coordinator build(Coordinator engine, Principal principal) {
        Coordinator stack = PhaseLog.around(engine);
        stack = shares.limit(overload.measure(shares.queueBegins(stack)), principal.tenant());
        // Flow rules follow the checks, so that a denied request is not charged.
        stack = overload.shed(flow.limit(stack, principal), shares::isLight);
        stack = workers.admitBranches(stack, principal);

        stack = tenants.viewFor(stack, principal.tenant());
        if (principal.equals(Principal.TRUSTED_NETWORK)) {
            stack = tenants.withoutCredentials(stack);
        }

        return hasSettings || principal.actor() != null ? new AuthorizedCoordinator(stack, principal) : stack;
    }
}
