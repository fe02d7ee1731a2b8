package io.holdfast.config;

/** A group of operations that is granted or denied as a whole. */
public enum OperationClass {
    /** Liveness and readiness probes. */
    HEALTH,
    /** Running a transaction, querying it by its ID, and checking the connection. */
    TRANSACTION,
    /** Reading transactions or subscriptions without knowing their IDs. */
    LISTING,
    /** Metrics and the API description. */
    MONITORING,
    /** Changing the subscribers of a topic, who receive the payloads of other callers. */
    SUBSCRIPTION,
    /** Operator and migration commands. */
    OPERATOR,
    /** Backups and copies of the store. */
    BACKUP,
    /** Receiving calls as a worker or connected service, and listing those that do. */
    WORKER,
    /** Reading and changing the members of a cluster. */
    MEMBERSHIP,
    /** Any request that the {@link OperationTable} does not list. */
    UNCLASSIFIED
}
