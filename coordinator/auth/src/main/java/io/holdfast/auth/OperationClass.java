package io.holdfast.auth;

import java.util.Set;

/** A group of operations that is granted or denied as a whole, with the roles that are granted it besides {@code admin}. */
public enum OperationClass {
    /** Liveness and readiness probes, which need no credentials. */
    HEALTH(Scope.TENANT, Role.values()),
    /** The console's static files, and signing in and out, which need no credentials. */
    PUBLIC(Scope.TENANT, Role.values()),
    /** Asking for the features of the server. */
    HANDSHAKE(Scope.TENANT, Role.values()),
    /** Running a transaction. */
    TRANSACTION(Scope.TENANT, Role.SERVICE, Role.OPERATOR),
    /** Querying a transaction by its ID, and checking the connection. */
    QUERY(Scope.TENANT, Role.SERVICE, Role.VIEWER, Role.OPERATOR),
    /** Reading transactions, subscriptions or branches without knowing their IDs, and the API description. */
    LISTING(Scope.TENANT, Role.VIEWER, Role.OPERATOR),
    /** Metrics, and the status of workers, cluster and settings. */
    MONITORING(Scope.SERVER, Role.VIEWER, Role.OPERATOR),
    /** Changing the subscribers of a topic, who receive the payloads of other callers. */
    SUBSCRIPTION(Scope.TENANT, Role.SERVICE, Role.OPERATOR),
    /** Operator commands, and deleting a topic. */
    OPERATOR(Scope.TENANT, Role.OPERATOR),
    /** Migration commands. */
    MIGRATION(Scope.SERVER, Role.OPERATOR),
    /** Backups. */
    BACKUP(Scope.SERVER, Role.OPERATOR),
    /** Opening a stream to receive calls. Its first frame determines whether it needs the role of a worker or of a service. */
    WORKER(Scope.TENANT, Role.SERVICE, Role.WORKER, Role.OPERATOR),
    /** Changing the members of a cluster, and copying its store. */
    MEMBERSHIP(Scope.SERVER),
    /** Any request that the {@link OperationTable} does not list. */
    UNCLASSIFIED(Scope.SERVER);

    private enum Scope {
        TENANT, SERVER
    }

    private final Scope scope;
    @SuppressWarnings("ImmutableEnumChecker")
    private final Set<Role> roles;

    OperationClass(Scope scope, Role... roles) {
        this.scope = scope;
        this.roles = Set.of(roles);
    }

    public boolean isGrantedTo(Role role) {
        return role == Role.ADMIN || roles.contains(role);
    }

    /** Whether it concerns all tenants, and is therefore denied to a principal with a tenant. */
    boolean isServerWide() {
        return scope == Scope.SERVER;
    }

    /** An address is too weak an identity to receive the payloads of other callers, which a service token may. */
    boolean isOpenToTrustedNetworks() {
        return this == HANDSHAKE || this == TRANSACTION || this == QUERY;
    }
}
