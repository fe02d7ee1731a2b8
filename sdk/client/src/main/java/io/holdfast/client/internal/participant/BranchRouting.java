package io.holdfast.client.internal.participant;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Operation;
import io.holdfast.api.internal.BranchAddress;
import io.holdfast.client.internal.link.BranchRequest;
import io.holdfast.client.internal.link.Link;
import io.holdfast.client.internal.link.RefusedException;
import io.holdfast.client.internal.tenant.Tenants;
import io.holdfast.fence.Fence;
import io.holdfast.fence.MissingFenceTableException;
import io.holdfast.fence.internal.pool.CleanThread;
import io.holdfast.fence.internal.routing.Routes;
import io.holdfast.fence.internal.sdk.Fences;
import io.holdfast.fence.internal.state.Call;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps all operations of a branch on one database when its data source may route. The coordinator records the route before the Try or
 * action runs, and every later call selects that route or fails. Thread-safe.
 */
public final class BranchRouting {

    /** The origin of a caller whose database has no fence table. No target has this route. */
    private static final String UNFENCED = "unfenced";
    private static final int MAX_REMEMBERED = 10_000;

    private final Routes routes;
    private final Link link;
    private final Tenants tenants;
    private final Set<TenantRoute> reachable = ConcurrentHashMap.newKeySet();

    private record TenantRoute(@Nullable String tenant, String route) {}

    private BranchRouting(Routes routes, Link link, Tenants tenants) {
        this.routes = routes;
        this.link = link;
        this.tenants = tenants;
    }

    /** Null if the fence has one database only. */
    static @Nullable BranchRouting of(Fence fence, Link link, Tenants tenants) {
        Routes routes = Fences.routesOf(fence);
        return routes == null ? null : new BranchRouting(routes, link, tenants);
    }

    /**
     * The address of a new call from this thread. An action runs later on another thread, so it takes the caller's route along.
     *
     * @throws IllegalStateException if calls from the coordinator could not reach the caller's database
     */
    BranchAddress fromCaller(BranchAddress address, boolean isAction) {
        if (!isAction && routes.isSelectable()) {
            return address;
        }
        try {
            if (isLeftToTenant()) {
                return address;
            }
            String origin = routes.currentPrimary();
            if (origin != null) {
                requireReachable(origin, tenants.ofCall());
            }
            return origin == null || !isAction ? address : address.withOrigin(origin);
        } catch (MissingFenceTableException e) {
            // The participant may select a database of its own.
            return isAction ? address.withOrigin(UNFENCED) : address;
        } catch (SQLException e) {
            throw new IllegalStateException("the database of " + address + " cannot be reached: " + e.getMessage(), e);
        }
    }

    /** The address for a first call after the decision, when no route can be recorded any more; empty to let the tenant choose. */
    static String afterDecision(BranchAddress address) {
        return address.origin().isEmpty() || address.origin().equals(UNFENCED)
                ? ""
                : address.withRoute(address.origin()).toString();
    }

    /** A caller that selects nothing has not chosen the default target. Its action follows the gid's tenant, as its Try would. */
    private boolean isLeftToTenant() throws SQLException {
        if (!routes.isSelectable() || tenants.areRestorable() || routes.hasSelection()) {
            return false;
        }
        String tenant = tenants.ofCall();
        return tenant != null ? !tenants.isCurrent(tenant) && routes.withKey(tenant) != null : tenants.areDeclared();
    }

    /** The route of the target that this thread has selected on a router; null for none, and if it cannot be reached. */
    public @Nullable String selectedRoute() {
        try {
            return routes.isSelectable() && routes.hasSelection() ? routes.currentPrimary() : null;
        } catch (SQLException e) {
            // The call itself reports it, unless the participant selects a database of its own.
            return null;
        }
    }

    /** @param route an earlier value of {@link #selectedRoute} */
    public boolean isStillSelected(@Nullable String route) {
        String now = selectedRoute();
        try {
            return Objects.equals(route, now) || (route == null || now == null)
                    && Objects.equals(route == null ? now : route, CleanThread.call(routes::current));
        } catch (SQLException e) {
            return false;
        }
    }

    /** The address of a branch whose row is written in an open transaction. */
    BranchAddress within(BranchAddress address, Connection transaction) throws SQLException {
        String route = routes.routeOf(transaction);
        requireReachable(route, tenants.ofCaller());
        return address.withRoute(route);
    }

    /** Saves the first callers the second connection of {@link #requireReachable}, which they might all wait for while holding one. */
    void probeDefault() {
        try {
            String route = routes.isSelectable()
                    ? null
                    : tenants.<@Nullable String>asCoordinator(null, routes::current);
            if (route != null) {
                reachable.add(new TenantRoute(null, route));
            }
        } catch (SQLException | RuntimeException reportedByFirstCall) {
            // The application may have no usable database without a tenant.
        }
    }

    private void requireReachable(String route, @Nullable String tenant) throws SQLException {
        if (routes.isSelectable()) {
            return;
        }
        TenantRoute known = new TenantRoute(tenant, route);
        if (!reachable.contains(known)) {
            if (!route.equals(tenants.asCoordinator(tenant, routes::current))) {
                throw new IllegalStateException(
                        "this thread has selected a database that calls from the coordinator cannot"
                                + " reach, so a Confirm or Cancel would miss it. Declare a TenantSource bean that implements callAs,"
                                + " or use a bean of Spring's AbstractRoutingDataSource that lists its targets");
            }
            if (reachable.size() < MAX_REMEMBERED) {
                reachable.add(known);
            }
        }
        if (routes.isAmbiguous(route) && !tenants.areRestorable()) {
            throw new IllegalStateException(
                    "the data source routes to several databases with the same name and fence id, so a Confirm"
                            + " or Cancel could reach the wrong one. Declare a TenantSource bean that implements"
                            + " callAs");
        }
    }

    /**
     * Runs a Try or action on the database of its branch. Called inside the participant's advice, which may have selected one.
     *
     * @param check gets the route, once that is selected
     */
    <T> T begin(BranchRequest request, @Nullable String tenant, Consumer<String> check, Callable<T> delivery)
            throws Exception {
        String route = routeToBegin(request, tenant);
        return routes.select(route, () -> {
            check.accept(route);
            return delivery.call();
        });
    }

    private String routeToBegin(BranchRequest request, @Nullable String tenant) throws SQLException {
        BranchAddress address = BranchAddress.tryParse(request.address());
        if (address != null && !address.route().isEmpty()) {
            return address.route();
        }
        String origin = address == null ? "" : address.origin();
        String route = choose(origin, tenant, true);
        if (origin.isEmpty() && request.operation() == Operation.ACTION) {
            // An instance with a plain pool records no route, and may have run it before it could respond.
            route = Objects.requireNonNullElse(
                    routes.ofDefaultWith(new Call(request.gid(), request.branchId(), Operation.ACTION), route),
                    route);
        }
        return address == null ? route : record(request, address, route);
    }

    /**
     * As {@link #begin}, for a later call. Without a recorded route either nothing has run, or it has run in an instance that records none:
     * one of an earlier release, or one that has only the default database.
     */
    <T> T follow(BranchRequest request, @Nullable String tenant, Callable<T> delivery, Predicate<T> hasFoundNothing)
            throws Exception {
        BranchAddress address = BranchAddress.tryParse(request.address());
        if (address != null && !address.route().isEmpty()) {
            return routes.select(address.route(), delivery);
        }
        String origin = address == null ? "" : address.origin();
        String route = choose(origin.equals(UNFENCED) ? "" : origin, tenant, false);
        T result = routes.select(route, delivery);
        if (address == null || !origin.isEmpty() || !hasFoundNothing.test(result) || !routes.isSelectable()) {
            return result;
        }
        String ofDefault = CleanThread.call(routes::current);
        return ofDefault == null || ofDefault.equals(route) ? result : routes.select(ofDefault, delivery);
    }

    private String choose(String origin, @Nullable String tenant, boolean isFirstPhase) throws SQLException {
        boolean isTenantMissing = tenant != null && !tenants.isCurrent(tenant);
        String route = routes.isSelectable() ? null : routes.current();
        if (route != null && (route.equals(origin) || origin.isEmpty() && !isTenantMissing)) {
            return route;
        }
        if (!routes.hasSelection()) {
            if (origin.equals(UNFENCED)) {
                throw new IllegalStateException("the caller of this action had selected a database without a fence"
                        + " table. Create the table there, or let the participant select its database");
            }
            if (!origin.isEmpty()) {
                return origin;
            }
            if (tenant != null && isTenantMissing) {
                String ofTenant = routes.withKey(tenant);
                if (ofTenant != null) {
                    return ofTenant;
                }
                if (isFirstPhase && tenants.areConfigured() && !routes.isSingleDatabase()) {
                    throw new IllegalStateException("no database is selected for the tenant " + tenant
                            + ", so this call would reach the default one. Implement TenantSource.callAs");
                }
            }
            String ofCaller = routes.ofCaller();
            if (ofCaller != null) {
                return ofCaller;
            }
        }
        return routes.required();
    }

    /** Returns the route that counts: an earlier attempt may have recorded another one. */
    private String record(BranchRequest request, BranchAddress address, String route) throws SQLException {
        try {
            String recorded = BranchAddress
                    .parse(link.bind(request.gid(), request.branchId(), address.withRoute(route).toString())).route();
            if (recorded.isEmpty()) {
                throw new IllegalStateException("branch " + request.branchId() + " belongs to another service");
            }
            return recorded;
        } catch (RefusedException e) {
            if (e.code() == ErrorCode.NOT_FOUND || e.code() == ErrorCode.INVALID) {
                // The call came over HTTP or from a test. It has no caller's thread, so each operation chooses alike.
                return route;
            }
            // During an upgrade of the coordinator, the default database still needs no record.
            if (e.code() == ErrorCode.UNSUPPORTED && Objects.equals(route, CleanThread.call(routes::current))) {
                return route;
            }
            throw e;
        }
    }
}
