package io.holdfast.ingress.http;

import static com.linecorp.armeria.common.HttpMethod.DELETE;
import static com.linecorp.armeria.common.HttpMethod.GET;
import static com.linecorp.armeria.common.HttpMethod.HEAD;
import static com.linecorp.armeria.common.HttpMethod.OPTIONS;
import static com.linecorp.armeria.common.HttpMethod.POST;
import static io.holdfast.auth.OperationClass.BACKUP;
import static io.holdfast.auth.OperationClass.HANDSHAKE;
import static io.holdfast.auth.OperationClass.HEALTH;
import static io.holdfast.auth.OperationClass.LISTING;
import static io.holdfast.auth.OperationClass.MEMBERSHIP;
import static io.holdfast.auth.OperationClass.MIGRATION;
import static io.holdfast.auth.OperationClass.MONITORING;
import static io.holdfast.auth.OperationClass.OPERATOR;
import static io.holdfast.auth.OperationClass.PUBLIC;
import static io.holdfast.auth.OperationClass.QUERY;
import static io.holdfast.auth.OperationClass.TRANSACTION;
import static io.holdfast.auth.OperationClass.WORKER;

import io.holdfast.auth.DtmOperationClasses;
import io.holdfast.auth.OperationTable;
import java.util.Set;

/** Classifies every endpoint of the server. An endpoint that is missing here requires the role admin, and fails {@code ServerOperationsTest}. */
public final class ServerOperations {

    private static final String REST = "/api/v1/";
    private static final String GRPC = "/holdfast.v1.Coordinator/";

    public static final OperationTable TABLE = DtmOperationClasses.TABLE
            .with(HEALTH, Set.of(GET, HEAD, OPTIONS), "/health/", "live", "ready")
            .with(PUBLIC, Set.of(GET, HEAD), "/", "console", "console/*")
            .with(PUBLIC, Set.of(POST, DELETE), REST, "session")
            .with(LISTING, GET, REST, "session", "topics", "tenants")
            .with(TRANSACTION, POST, REST, "gids", "transactions", "sagas", "heartbeats", "transactions/:gid/branches",
                    "transactions/:gid/decision", "transactions/:gid/prepare", "transactions/:gid/resolve",
                    "transactions/:gid/block", "transactions/:gid/signals")
            .with(QUERY, GET, REST, "transactions/:gid", "transactions/:gid/wait", "transactions/:gid/events")
            .with(TRANSACTION, POST, GRPC, "NewGids", "Begin", "Register", "Bind", "Decide", "Prepare", "Resolve",
                    "Signal", "AwaitSignal", "ReportResult", "Heartbeat", "Try", "VerifyContext", "Connect")
            .with(QUERY, POST, GRPC, "Get", "Wait", "Watch")
            .with(HANDSHAKE, POST, GRPC, "Hello")
            .with(LISTING, GET, REST, "transactions", "branches")
            .with(LISTING, POST, GRPC, "List")
            .with(LISTING, GET, REST, "transactions/:gid/branches/:branchId/steps")
            .with(LISTING, GET, REST, "overview", "events", "audit")
            .with(OPERATOR, GET, REST + "transactions/:gid/branches/:branchId/", "payload", "tryResult")
            .with(MONITORING, GET, REST, "settings")
            .with(MONITORING, Set.of(GET, HEAD), "/", "metrics")
            .with(LISTING, Set.of(GET, HEAD), "/", "openapi.json")
            .with(OPERATOR, POST, REST, "operator/:action", "transactions/:gid/operator/:action")
            .with(OPERATOR, POST, GRPC, "Operate", "OperateAll")
            .with(MIGRATION, POST, REST, "migration/addresses", "migration/import", "migration/outcomes",
                    "migration/call-order", "migration/gid-case", "migration/gid-expiry")
            .with(BACKUP, Set.of(GET, POST), REST, "backups/:name")
            .with(MONITORING, GET, REST, "workers", "cluster", "locks", "seata")
            .with(MONITORING, GET, REST, "participants", "statistics", "nodes", "cluster/node", "health-report")
            .with(LISTING, GET, REST, "transactions/:gid/attempts")
            .with(WORKER, POST, "/holdfast.v1.Workers/", "Work")
            .with(MEMBERSHIP, GET, REST, "cluster/cut", "cluster/settings")
            .with(MEMBERSHIP, POST, REST, "cluster/members", "cluster/members/:id/lead", "cluster/sign-outs")
            .with(MEMBERSHIP, POST, REST + "cluster/seata/", "request", "call", "response", "opened", "abandoned",
                    "hazard")
            .with(MEMBERSHIP, DELETE, REST, "cluster/members/:id");

    private ServerOperations() {
    }
}
