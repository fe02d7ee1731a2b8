package io.holdfast.admission;

import io.holdfast.admission.access.GrantCheck;
import io.holdfast.admission.access.RedactedView;
import io.holdfast.admission.flow.BeginWindows;
import io.holdfast.admission.flow.FlowClock;
import io.holdfast.admission.flow.FlowControl;
import io.holdfast.admission.flow.OverloadControl;
import io.holdfast.admission.flow.QueueShares;
import io.holdfast.admission.flow.StateShares;
import io.holdfast.admission.flow.TopicShares;
import io.holdfast.admission.settings.LiveSettings;
import io.holdfast.admission.step.AdmissionStep;
import io.holdfast.admission.step.Chain;
import io.holdfast.admission.tenant.NestedTenantCheck;
import io.holdfast.admission.tenant.Tenants;
import io.holdfast.auth.Principal;
import io.holdfast.core.Command;
import io.holdfast.core.Reply;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.ForwardingCoordinator;
import io.holdfast.runtime.trace.PhaseLog;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The only way from a caller to the engine. Every protocol's commands pass {@link #admit}, under the current settings. Thread-safe. */
public final class Admission {

    private final Tenants tenants;
    private final QueueShares queues;
    private final List<AdmissionStep> steps;
    private volatile @Nullable Coordinator engine;

    /** @param branches checks and completes the addresses of Java branches, for which it knows the connected services */
    public Admission(LiveSettings settings, Tenants tenants, FlowControl flow, OverloadControl overload,
            AdmissionStep branches) {
        this.tenants = tenants;
        this.queues = new QueueShares(FlowClock.SYSTEM);
        StateShares state = new StateShares(settings, tenants.holdings());
        this.steps = List.of(
                // May this caller send this command? A denied command is neither counted nor charged.
                new GrantCheck(settings.isConfigured()),
                tenants::isolate,
                new NestedTenantCheck(settings),
                tenants::countBegin,
                branches,
                // May new work start now? The flow rules do not charge what an overload refuses.
                overload.shedding(state::isLight),
                flow::limit,
                // Does it fit the tenant's share of the engine?
                queues,
                new TopicShares(settings, FlowClock.SYSTEM),
                state,
                // The queue delay excludes the intended waits of the flow rules, and includes the wait for a window.
                overload.measuring(),
                new BeginWindows(settings, FlowClock.SYSTEM),
                (command, chain) -> PhaseLog.of(command, chain.proceed(command)));
    }

    /** Called once, before requests are served. */
    public void start(Coordinator started) {
        tenants.start(started);
        engine = started;
    }

    /** Passes a command through the steps, in their order, and then to the engine. Any step may refuse it. */
    public CompletableFuture<Reply> admit(Principal caller, Command command) {
        Coordinator started = Objects.requireNonNull(engine, "the server is starting");
        return new Chain(steps, caller, started, queues.viewFor(started, caller)).proceed(command);
    }

    /**
     * The engine as a caller may use it: its commands are admitted, and its queries return only what it may see.
     *
     * @param queries the engine, or a view of it
     */
    public Coordinator coordinatorOf(Principal caller, Coordinator queries) {
        Coordinator admitting = new ForwardingCoordinator(queries) {
            @Override
            public CompletableFuture<Reply> submit(Command command) {
                return admit(caller, command);
            }
        };
        return RedactedView.of(tenants.viewFor(queues.viewFor(admitting, caller), caller), caller);
    }
}
