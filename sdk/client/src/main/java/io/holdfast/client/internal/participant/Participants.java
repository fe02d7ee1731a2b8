package io.holdfast.client.internal.participant;

import io.holdfast.api.internal.BranchAddress;
import io.holdfast.client.internal.contract.Contract;
import io.holdfast.client.internal.framework.Surroundings;
import io.holdfast.client.internal.link.Link;
import io.holdfast.client.internal.settings.ClientSettings;
import io.holdfast.client.internal.tenant.CallerState;
import io.holdfast.client.internal.tenant.Tenants;
import io.holdfast.fence.Fence;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.util.List;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** The participants of a client, and the addresses of all branches that it calls. Thread-safe. */
public final class Participants {

    private final Link link;
    private final ClientSettings settings;
    private final Tenants tenants;
    private final Surroundings surroundings;
    private final ConcurrentMap<String, Offer> offers = new ConcurrentHashMap<>();
    private final ConcurrentMap<String, Listener> listeners = new ConcurrentHashMap<>();
    private final ClientIntrospection introspection = new ClientIntrospection(offers);
    private final List<CallerState> callerStates = new CopyOnWriteArrayList<>();
    private final List<DatabaseCheck> databaseChecks = new CopyOnWriteArrayList<>();

    public Participants(Link link, ClientSettings settings, Tenants tenants, Surroundings surroundings) {
        this.link = link;
        this.settings = settings;
        this.tenants = tenants;
        this.surroundings = surroundings;
    }

    /** @throws IllegalArgumentException if the branch already has a participant */
    public void add(Offer offer) {
        requireNoListener(offer.branch());
        Offer before = offers.putIfAbsent(offer.branch(), offer);
        if (before != null) {
            throw new IllegalArgumentException("branch " + offer.branch() + " has two participants: "
                    + before.participantName() + " and " + offer.participantName() + ". Remove one of them");
        }
    }

    /** @throws IllegalArgumentException if its name is in use */
    public void add(Listener listener) {
        if (offers.containsKey(listener.branch())) {
            throw new IllegalArgumentException(listener.branch() + " is the name of a branch. Rename the listener");
        }
        requireNoListener(listener.branch());
        listeners.put(listener.branch(), listener);
    }

    private void requireNoListener(String name) {
        if (listeners.containsKey(name)) {
            throw new IllegalArgumentException(name + " is already the name of an outcome listener. Use another name");
        }
    }

    /** @throws IllegalArgumentException if there is none */
    public Listener listener(String name) {
        Listener listener = listeners.get(name);
        if (listener == null) {
            throw new IllegalArgumentException("this application has no outcome listener \"" + name + "\"; it has "
                    + new TreeSet<>(listeners.keySet()) + ". Declare it with @OnOutcome or Holdfast.listen");
        }
        callerStates.forEach(state -> state.requireRestorable(name, tenants));
        return listener;
    }

    /** Null if there is none. */
    public @Nullable Offer named(String branch) {
        return offers.get(branch);
    }

    public boolean isEmpty() {
        return offers.isEmpty() && listeners.isEmpty();
    }

    public ClientIntrospection introspection() {
        return introspection;
    }

    public void verify(CallerState state) {
        callerStates.add(state);
    }

    public void verify(DatabaseCheck check) {
        databaseChecks.add(check);
    }

    /** Where the operations of a branch are called. */
    public String address(Contract contract) {
        Offer offer = offer(contract);
        String url = offer == null ? settings.urls().get(contract.name()) : null;
        if (url != null) {
            return url;
        }
        requireRestorableState(contract);
        return (offer == null
                ? new BranchAddress(contract.name(), "")
                : offer.access().addressFromCaller(contract.isSaga())).toString();
    }

    /** @throws IllegalStateException if a participant of this process would write other rows for the coordinator than for this thread */
    public void requireRestorableState(Contract contract) {
        if (offer(contract) != null) {
            callerStates.forEach(state -> state.requireRestorable(contract.name(), tenants));
        }
    }

    /** The participant of this process; null if another service does the branch. */
    public @Nullable Offer offer(Contract contract) {
        return offers.get(contract.name());
    }

    /** Whether the Try of a branch depends on values that its caller has bound to the thread, and that no other thread can get. */
    public boolean needsCallerThread(Contract contract) {
        Offer offer = offer(contract);
        return offer != null && (offer.access().isRouted() || !callerStates.isEmpty() || surroundings.tenant() != null);
    }

    public FenceAccess access(String branch, Fence fence) {
        return new FenceAccess(branch, fence, link, tenants, this::verifyDatabase, "");
    }

    /** For a branch that every service offers, so that its address always has to name one. */
    public FenceAccess accessOfThisService(String branch, Fence fence) {
        return new FenceAccess(branch, fence, link, tenants, this::verifyDatabase,
                UUID.nameUUIDFromBytes(settings.name().getBytes(StandardCharsets.UTF_8)).toString());
    }

    private void verifyDatabase(Fence fence, String route, @Nullable Connection transaction) {
        databaseChecks.forEach(check -> check.verify(fence, route, transaction));
    }
}
