package io.holdfast.tests.tenants;

import io.grpc.StatusRuntimeException;
import io.holdfast.rpc.dtm.DtmProto.DtmRequest;
import io.holdfast.rpc.v1.BeginRequest;
import io.holdfast.rpc.v1.BindRequest;
import io.holdfast.rpc.v1.DecideRequest;
import io.holdfast.rpc.v1.Decision;
import io.holdfast.rpc.v1.GetRequest;
import io.holdfast.rpc.v1.Mode;
import io.holdfast.rpc.v1.OperateRequest;
import io.holdfast.rpc.v1.OperatorAction;
import io.holdfast.rpc.v1.StreamRequest;
import io.holdfast.rpc.v1.TryRequest;
import io.holdfast.rpc.v1.WaitRequest;
import io.holdfast.rpc.v1.WatchRequest;
import java.util.List;

/** A request for another tenant's gid, and a text that its response must contain. */
record ForeignRequest(String expected, Call call) {

    interface Call {
        Object send(TenantClient client, String gid) throws Exception;
    }

    String response(TenantClient client, String gid) throws Exception {
        try {
            return call.send(client, gid).toString();
        } catch (StatusRuntimeException e) {
            return String.valueOf(e.getMessage());
        }
    }

    static List<ForeignRequest> onAllProtocols(String participant) {
        String one = "/api/v1/transactions/GID";
        String dtm = "/api/dtmsvr/";
        String tcc = "{'gid':'GID','trans_type':'tcc'}";
        String urls = "'confirm':'" + participant + "/c','cancel':'" + participant + "/x'";
        return List.of(
                get("status=404", one),
                get("status=404", one + "/wait"),
                get("status=404", one + "/events"),
                get("\"transactions\":[]", "/api/v1/transactions?businessKey=GID"),
                post("status=403", "/api/v1/transactions", "{'gid':'GID'}"),
                post("status=403", "/api/v1/transactions", "{'businessKey':'GID'}"),
                post("status=404", one + "/branches", "{'branches':[{'branchId':'x'," + urls + "}]}"),
                post("status=404", one + "/decision", "{'decision':'cancel'}"),
                post("status=404", one + "/operator/settle", "{'actor':'ann','reason':'test','confirmGid':'GID'}"),
                post("\"noted\":0", "/api/v1/heartbeats", "{'gids':['GID']}"),
                get("\"transaction\":null", dtm + "query?gid=GID"),
                get("\"transactions\":null", dtm + "all?gid=GID"),
                post("status=403", dtm + "prepare", tcc),
                post("status=403", dtm + "prepare", "{'gid':'GID','trans_type':'xa'}"),
                post("status=403", dtm + "submit",
                        "{'gid':'GID','trans_type':'msg','steps':[{'action':'" + participant
                                + "/a'}],'payloads':['{}']}"),
                post("status=403", dtm + "prepareWorkflow",
                        "{'gid':'GID','trans_type':'workflow','custom_data':'{\\'name\\':\\'w\\'}','query_prepared':'"
                                + participant + "/w'}"),
                post("no trans", dtm + "submit", tcc),
                post("no Trans", dtm + "abort", tcc),
                post("no trans", dtm + "registerBranch",
                        "{'gid':'GID','trans_type':'tcc','branch_id':'09'," + urls + "}"),
                post("no Trans", dtm + "forceStop", tcc),
                post("does not belong", "/api/json-rpc",
                        "{'jsonrpc':'2.0','id':'1','method':'prepare','params':" + tcc + "}"),
                post("no trans", "/api/json-rpc", "{'jsonrpc':'2.0','id':'1','method':'submit','params':" + tcc + "}"),
                new ForeignRequest("PERMISSION_DENIED", (client, gid) -> client.dtm().prepare(dtmTcc(gid))),
                new ForeignRequest("no trans", (client, gid) -> client.dtm().submit(dtmTcc(gid))),
                new ForeignRequest("PERMISSION_DENIED", (client, gid) -> client.grpc().begin(begin(gid))),
                notFound((client, gid) -> client.grpc().get(GetRequest.newBuilder().setGid(gid).build())),
                notFound((client, gid) -> client.grpc().decide(cancel(gid))),
                notFound((client, gid) -> client.grpc().wait(WaitRequest.newBuilder().setGid(gid).build())),
                notFound((client, gid) -> client.grpc().watch(WatchRequest.newBuilder().setGid(gid).build()).next()),
                notFound((client, gid) -> client.grpc().bind(
                        BindRequest.newBuilder().setGid(gid).setBranchId("b").setAddress("branch:stock@f").build())),
                notFound((client, gid) -> client.grpc().try_(TryRequest.newBuilder().setGid(gid).setBranchId("b")
                        .setAddress("branch:stock").setTimeoutMillis(100).build())),
                notFound((client, gid) -> client.grpc().operate(OperateRequest.newBuilder().setGid(gid)
                        .setAction(OperatorAction.OPERATOR_ACTION_PAUSE).setActor("ann").setReason("test").build())),
                new ForeignRequest("forbidden",
                        (client, gid) -> client.stream(StreamRequest.newBuilder().setBegin(begin(gid)))),
                new ForeignRequest("not_found",
                        (client, gid) -> client.stream(StreamRequest.newBuilder().setDecide(cancel(gid)))));
    }

    private static ForeignRequest get(String expected, String path) {
        return new ForeignRequest(expected, (client, gid) -> client.get(path.replace("GID", gid)));
    }

    private static ForeignRequest post(String expected, String path, String json) {
        return new ForeignRequest(expected,
                (client, gid) -> client.post(path.replace("GID", gid), json.replace("GID", gid)));
    }

    private static ForeignRequest notFound(Call call) {
        return new ForeignRequest("NOT_FOUND", call);
    }

    private static DtmRequest dtmTcc(String gid) {
        return DtmRequest.newBuilder().setGid(gid).setTransType("tcc").build();
    }

    private static BeginRequest begin(String gid) {
        return BeginRequest.newBuilder().setGid(gid).setMode(Mode.MODE_TCC).build();
    }

    private static DecideRequest cancel(String gid) {
        return DecideRequest.newBuilder().setGid(gid).setDecision(Decision.DECISION_CANCEL).build();
    }
}
