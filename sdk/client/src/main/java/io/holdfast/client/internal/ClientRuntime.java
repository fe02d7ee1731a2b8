package io.holdfast.client.internal;

import io.holdfast.api.Operation;
import io.holdfast.client.Holdfast;
import io.holdfast.client.Messages;
import io.holdfast.client.Outcome;
import io.holdfast.client.OutcomeListener;
import io.holdfast.client.Saga;
import io.holdfast.client.Tcc;
import io.holdfast.client.TenantSource;
import io.holdfast.client.internal.caller.SagaPlan;
import io.holdfast.client.internal.caller.TccPlan;
import io.holdfast.client.internal.contract.Contract;
import io.holdfast.client.internal.framework.Commits;
import io.holdfast.client.internal.framework.Surroundings;
import io.holdfast.client.internal.link.Link;
import io.holdfast.client.internal.link.LinkProviders;
import io.holdfast.client.internal.link.Participant;
import io.holdfast.client.internal.message.CommitCheck;
import io.holdfast.client.internal.message.MessageContext;
import io.holdfast.client.internal.message.Signals;
import io.holdfast.client.internal.outcome.Watcher;
import io.holdfast.client.internal.outcome.Watchers;
import io.holdfast.client.internal.participant.BranchScope;
import io.holdfast.client.internal.participant.CoordinatorTransactions;
import io.holdfast.client.internal.participant.DatabaseCheck;
import io.holdfast.client.internal.participant.Listener;
import io.holdfast.client.internal.participant.Offer;
import io.holdfast.client.internal.participant.ParticipantAdvice;
import io.holdfast.client.internal.participant.Participants;
import io.holdfast.client.internal.plan.StandIn;
import io.holdfast.client.internal.query.OutcomeQueries;
import io.holdfast.client.internal.query.TenantGids;
import io.holdfast.client.internal.settings.ClientSettings;
import io.holdfast.client.internal.tenant.CallerState;
import io.holdfast.client.internal.tenant.Tenants;
import io.holdfast.client.internal.thread.Scope;
import io.holdfast.client.internal.trace.Tracer;
import io.holdfast.client.internal.trace.Tracing;
import io.holdfast.client.internal.transaction.ClientContext;
import io.holdfast.fence.Fence;
import io.holdfast.fence.OpenTransactions;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** {@link Holdfast} over a link. For Holdfast's own modules; applications use {@link Holdfast#connect}. */
public final class ClientRuntime implements Holdfast, ClientContext, MessageContext {

    private static final AtomicInteger THREADS = new AtomicInteger();

    private final Link link;
    private final ClientSettings settings;
    private final Surroundings surroundings;
    private final OpenTransactions.Registration forCleanUp;
    private final Watchers watchers = new Watchers();
    private final Tracing tracing = new Tracing();
    private final AtomicReference<@Nullable CommitCheck> commitCheck = new AtomicReference<>();

    private final Tenants tenants = new Tenants(() -> link().identity());
    private final Participants participants;
    private final TenantGids gids;
    private final OutcomeQueries outcomes;
    private volatile boolean isTakingCalls;
    /** For branches that are called side by side. */
    private final ExecutorService callers = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(null, task, "holdfast-caller-" + THREADS.incrementAndGet(), 0, false);
        thread.setDaemon(true);
        return thread;
    });

    private ClientRuntime(Link link, ClientSettings settings, Surroundings surroundings) {
        this.link = link;
        this.settings = settings;
        this.surroundings = surroundings;
        this.participants = new Participants(link, settings, tenants, surroundings);
        this.gids = new TenantGids(link, tenants, surroundings, this::awaitsCommit);
        this.outcomes = new OutcomeQueries(link, tracing, surroundings, settings, participants, this::awaitsCommit);
        this.forCleanUp = OpenTransactions.register(new CoordinatorTransactions(link));
    }

    public static ClientRuntime connect(Map<String, String> settings) {
        return connect(settings, Surroundings.NONE);
    }

    /** As {@link Holdfast#connect}, in a framework. */
    public static ClientRuntime connect(Map<String, String> settings, Surroundings surroundings) {
        ClientSettings known = ClientSettings.of(settings);
        return new ClientRuntime(LinkProviders.open(known.server(), settings), known, surroundings);
    }

    /** Over a link that exists already. */
    public static ClientRuntime over(Link link, Map<String, String> settings, Surroundings surroundings) {
        return new ClientRuntime(link, ClientSettings.of(settings), surroundings);
    }

    /** Whether an interface is the contract of a branch. */
    public static boolean isContract(Class<?> type) {
        return Contract.isContract(type);
    }

    /** The name of the branch. */
    public static String nameOf(Class<?> contract) {
        return Contract.of(contract).name();
    }

    /** Whether a branch needs {@link Fence#xa}. */
    public static boolean isXa(Class<?> contract) {
        return Contract.of(contract).isXa();
    }

    /** Whether a name is one of the settings. */
    public static boolean isSetting(String name) {
        return ClientSettings.isKnown(name);
    }

    /** Whether an object calls a branch instead of doing it. */
    public static boolean isStandIn(Object branch) {
        return Proxy.isProxyClass(branch.getClass()) && Proxy.getInvocationHandler(branch) instanceof StandIn;
    }

    /** What the branch on this thread does; null where none runs. */
    public static @Nullable Operation operation() {
        return Scope.current() instanceof BranchScope branch ? branch.operation() : null;
    }

    /** Tells about everything from now on. */
    public void watch(Watcher watcher) {
        watchers.add(watcher);
    }

    /** Replaces the default tracer, which uses the global OpenTelemetry instance if the application has one. */
    public void useTracer(Tracer tracer) {
        tracing.use(tracer);
    }

    @Override
    public Tracing tracing() {
        return tracing;
    }

    @Override
    public Watchers watchers() {
        return watchers;
    }

    @Override
    public Link link() {
        return link;
    }

    @Override
    public ClientSettings settings() {
        return settings;
    }

    @Override
    public Surroundings surroundings() {
        return surroundings;
    }

    @Override
    public Tenants tenants() {
        return tenants;
    }

    /** The participant of this process for the branch with this name; null if there is none. */
    public @Nullable Participant participant(String branch) {
        return participants.named(branch);
    }

    @Override
    public Tcc tcc() {
        return new TccPlan(this, null);
    }

    @Override
    public Saga saga() {
        return new SagaPlan(this, this);
    }

    @Override
    public Tcc resume(String gid) {
        return new TccPlan(this, gids.existing(gid));
    }

    @Override
    public Outcome<Void> status(String id) {
        return outcomes.statusOf(gids.existing(id));
    }

    @Override
    public <T> Outcome<T> result(String id, Class<T> type) {
        return outcomes.withResult(status(id), type);
    }

    @Override
    public <T> Outcome<T> result(String id, Class<T> type, Duration wait) {
        String gid = gids.existing(id);
        if (outcomes.statusOf(gid) instanceof Outcome.Pending && wait.compareTo(Duration.ZERO) > 0) {
            var unused = outcomes.await(gid, Link.delayOf(wait));
        }
        return outcomes.withResult(outcomes.statusOf(gid), type);
    }

    @Override
    public void signal(String gid, String name, @Nullable Object value, String id) {
        Signals.send(this, gid, name, value, Objects.requireNonNull(id, "id"));
    }

    @Override
    public void signal(String gid, String name, @Nullable Object value) {
        Signals.send(this, gid, name, value, null);
    }

    @Override
    public Outcome<Void> cancel(String id) {
        return outcomes.cancel(gids.existing(id));
    }

    private boolean awaitsCommit(String gid) {
        CommitCheck check = commitCheck.get();
        return check != null && check.awaitsCommit(gid)
                || Scope.current() instanceof BranchScope branch && branch.sagas().isDeferred(gid);
    }

    @Override
    public @Nullable CommitCheck commitCheck() {
        return commitCheck.get();
    }

    @Override
    public <B> B branch(Class<B> contract) {
        return StandIn.of(contract);
    }

    @Override
    public <B> B register(Class<B> contract, B participant, Fence fence) {
        return offer(contract, participant, fence, ParticipantAdvice.NONE);
    }

    /** As {@link #register(Class, Object, Fence)}, with the advice of a framework. */
    public <B> B offer(Class<B> contract, B participant, Fence fence, ParticipantAdvice advice) {
        Offer offer = new Offer(Contract.of(contract), participant, advice, fence,
                participants.access(nameOf(contract), fence),
                watchers.of(nameOf(contract), link.deliveries()), link, tracing,
                settings.timeouts().of(Contract.of(contract)), settings.confirmBatches().of(nameOf(contract)),
                surroundings);
        participants.add(offer);
        register(offer);
        return StandIn.of(contract);
    }

    @Override
    public void listen(String name, OutcomeListener listener, Fence fence) {
        Contract contract = Contract.ofListener(name);
        Listener participant = new Listener(new Offer(contract, listener, ParticipantAdvice.NONE, fence,
                participants.access(name, fence), watchers.of(name, link.deliveries()), link, tracing,
                settings.timeouts().of(contract), 1, surroundings));
        participants.add(participant);
        register(participant);
    }

    @Override
    public Messages messages(Fence fence) {
        return messages(fence, Commits.NONE);
    }

    /** As {@link #messages(Fence)}, with the transactions of a framework. */
    public CommitCheck messages(Fence fence, Commits framework) {
        CommitCheck check = new CommitCheck(this, fence, framework);
        if (!commitCheck.compareAndSet(null, check)) {
            throw new IllegalStateException("messages(fence) can be called only once. Reuse the instance that it"
                    + " returned");
        }
        register(check);
        return check;
    }

    /** Refuses calls to the participants of this process while this state could not be restored for them. */
    public void verify(CallerState state) {
        participants.verify(state);
    }

    /** Refuses the use of a fence on a database that fails this check. */
    public void verify(DatabaseCheck check) {
        participants.verify(check);
    }

    /** Lets calls from the coordinator run for the tenant of their transaction. */
    public void useTenants(TenantSource source) {
        tenants.use(source);
    }

    /** A lazy bean may bring its participant after the application has started. */
    private void register(Participant participant) {
        link.expose(participants.introspection());
        link.offer(participant);
        if (isTakingCalls || surroundings.equals(Surroundings.NONE)) {
            link.takeCalls();
        }
    }

    /** Takes calls for everything that was offered. A framework calls it when the application is complete. */
    public void takeCalls() {
        isTakingCalls = true;
        link.takeCalls();
    }

    /** Takes no more calls, and waits for those that run. Transactions can still begin. */
    public void leave() {
        awaitCommitChecks();
        isTakingCalls = false;
        link.leave();
    }

    /** An embedded coordinator stops with this process, so it could not deliver the messages anyway. */
    private void awaitCommitChecks() {
        CommitCheck check = commitCheck.get();
        if (check != null && link.isRemote()) {
            check.awaitChecks();
        }
    }

    @Override
    public void close() {
        awaitCommitChecks();
        forCleanUp.close();
        outcomes().cancellations().close();
        link.close();
        callers.shutdown();
    }

    @Override
    public Participants participants() {
        return participants;
    }

    @Override
    public TenantGids gids() {
        return gids;
    }

    @Override
    public OutcomeQueries outcomes() {
        return outcomes;
    }

    @Override
    public ExecutorService callers() {
        return callers;
    }

    @Override
    public CommitCheck requireCommitCheck() {
        if (commitCheck.get() == null) {
            surroundings.enableMessages(this);
        }
        return Objects.requireNonNull(commitCheck.get());
    }
}
