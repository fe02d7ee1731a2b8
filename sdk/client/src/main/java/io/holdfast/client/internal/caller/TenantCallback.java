package io.holdfast.client.internal.caller;

import io.holdfast.client.Outcome;
import io.holdfast.client.internal.propagation.Tasks;
import io.holdfast.client.internal.propagation.Tenants;

/** Runs a listener as the tenant that published its event, which may differ from the transaction's. */
record TenantCallback(Tenants.Restorer tenant, OutcomeCallback listener) implements OutcomeCallback {

    @Override
    public void beforeDecision() {
        run(listener::beforeDecision);
    }

    @Override
    public void afterOutcome(Outcome<?> outcome) {
        run(() -> listener.afterOutcome(outcome));
    }

    private void run(Runnable code) {
        Tasks.wrap(code, work -> () -> {
            tenant.call(work::call);
            return true;
        }).run();
    }
}
