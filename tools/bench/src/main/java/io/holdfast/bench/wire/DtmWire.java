package io.holdfast.bench.wire;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;

/** dtm's HTTP interface for one caller. Every method returns if the answer reports success, and throws otherwise. */
public final class DtmWire implements Closeable {

    private static final String PATH = "/api/dtmsvr/";
    /** Longer than the longest wait for a result. */
    private static final int ANSWER_MILLIS = 40_000;
    private static final int OK = 200;
    private static final String EMPTY_STEP = "{\"action\":\"\",\"compensate\":\"\"}";

    private final KeepAlive connection;

    public DtmWire(InetSocketAddress server) throws IOException {
        this(server, "");
    }

    DtmWire(InetSocketAddress server, String token) throws IOException {
        this.connection = new KeepAlive(server, ANSWER_MILLIS, token);
    }

    public void ping() throws IOException {
        require(connection.get("/api/ping"), "pong");
    }

    /** Submits a Saga of two steps without calls, and waits for its end. */
    public void sagaWithoutCalls(String gid) throws IOException {
        saga(gid, "[" + EMPTY_STEP + "," + EMPTY_STEP + "]", "[\"\",\"\"]", true);
    }

    /** Submits a Saga. {@code steps} and {@code payloads} are JSON. */
    public void saga(String gid, String steps, String payloads, boolean waits) throws IOException {
        success("submit", "{\"gid\":\"" + gid + "\",\"trans_type\":\"saga\",\"steps\":" + steps + ",\"payloads\":"
                + payloads + ",\"wait_result\":" + waits + "}");
    }

    public void prepareTcc(String gid, int timeoutSeconds) throws IOException {
        success("prepare",
                "{\"gid\":\"" + gid + "\",\"trans_type\":\"tcc\",\"timeout_to_fail\":" + timeoutSeconds + "}");
    }

    public void registerTccBranch(String gid, String branchId, String url) throws IOException {
        success("registerBranch", "{\"gid\":\"" + gid + "\",\"trans_type\":\"tcc\",\"branch_id\":\"" + branchId
                + "\",\"confirm\":\"" + url + "/confirm\",\"cancel\":\"" + url + "/cancel\",\"data\":\"{}\"}");
    }

    public void submitTcc(String gid) throws IOException {
        success("submit", "{\"gid\":\"" + gid + "\",\"trans_type\":\"tcc\"}");
    }

    public void abortTcc(String gid) throws IOException {
        success("abort", "{\"gid\":\"" + gid + "\",\"trans_type\":\"tcc\"}");
    }

    public void forceStop(String gid) throws IOException {
        success("forceStop", "{\"gid\":\"" + gid + "\"}");
    }

    /** The answer to a query, as JSON. */
    public String query(String gid) throws IOException {
        return require(connection.get(PATH + "query?gid=" + gid), "transaction");
    }

    /** The node's view of its cluster, as JSON. */
    public String cluster() throws IOException {
        return require(connection.get("/api/v1/cluster"), "leader");
    }

    /** The metrics for Prometheus. */
    public String metrics() throws IOException {
        return require(connection.get("/metrics"), "holdfast");
    }

    private void success(String name, String body) throws IOException {
        require(connection.post(PATH + name, body), "\"SUCCESS\"");
    }

    private static String require(KeepAlive.Answer answer, String word) throws IOException {
        if (answer.status() != OK || !answer.body().contains(word)) {
            throw new IOException("unexpected response: " + answer.status() + " " + answer.body());
        }
        return answer.body();
    }

    @Override
    public void close() throws IOException {
        connection.close();
    }
}
