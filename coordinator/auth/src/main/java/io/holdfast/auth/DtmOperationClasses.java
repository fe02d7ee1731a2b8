package io.holdfast.auth;

import static com.linecorp.armeria.common.HttpMethod.DELETE;
import static com.linecorp.armeria.common.HttpMethod.GET;
import static com.linecorp.armeria.common.HttpMethod.HEAD;
import static com.linecorp.armeria.common.HttpMethod.POST;
import static io.holdfast.auth.OperationClass.LISTING;
import static io.holdfast.auth.OperationClass.MONITORING;
import static io.holdfast.auth.OperationClass.OPERATOR;
import static io.holdfast.auth.OperationClass.QUERY;
import static io.holdfast.auth.OperationClass.SUBSCRIPTION;
import static io.holdfast.auth.OperationClass.TRANSACTION;

import com.linecorp.armeria.common.HttpMethod;
import java.util.Set;

/** Classifies dtm's endpoints. The server and the migration proxy share the table, so the proxy grants no more than the server. */
public final class DtmOperationClasses {

    private static final String HTTP = "/api/dtmsvr/";
    private static final String GRPC = "/dtmgimp.Dtm/";

    public static final OperationTable TABLE = OperationTable.EMPTY
            .with(QUERY, HttpMethod.knownMethods(), "/api/", "ping")
            .with(QUERY, GET, HTTP, "version", "query")
            .with(TRANSACTION, GET, HTTP, "newGid")
            .with(TRANSACTION, POST, HTTP, "prepare", "submit", "abort", "registerBranch", "registerTccBranch",
                    "registerXaBranch", "prepareWorkflow")
            .with(TRANSACTION, POST, GRPC, "NewGid", "Prepare", "Submit", "Abort", "RegisterBranch", "PrepareWorkflow")
            // Its only methods are newGid, prepare, submit, abort and registerBranch.
            .with(TRANSACTION, POST, "/api/", "json-rpc")
            .with(LISTING, GET, HTTP, "all", "scanKV", "queryKV")
            .with(MONITORING, Set.of(GET, HEAD), "/api/", "metrics")
            .with(SUBSCRIPTION, GET, HTTP, "subscribe", "unsubscribe")
            .with(OPERATOR, DELETE, HTTP, "topic/:topic")
            .with(SUBSCRIPTION, POST, GRPC, "Subscribe", "Unsubscribe")
            .with(OPERATOR, POST, GRPC, "DeleteTopic")
            .with(OPERATOR, GET, HTTP, "resetCronTime")
            .with(OPERATOR, POST, HTTP, "forceStop", "resetNextCronTime");

    private DtmOperationClasses() {
    }
}
