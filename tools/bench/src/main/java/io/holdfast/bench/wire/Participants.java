package io.holdfast.bench.wire;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The participants of two-step Sagas, which accept every call. A Saga counts as done when its second step is called, because not every server
 * can answer only after that.
 */
public final class Participants implements Closeable {

    private static final String SUCCESS = "{\"dtm_result\":\"SUCCESS\"}";
    private static final String SECOND = "/second?";
    private static final String GID = "gid=";
    private static final int LIMIT_SECONDS = 30;

    private final Map<String, CompletableFuture<Void>> waiting = new ConcurrentHashMap<>();
    private final SmallServer server;

    public Participants() throws IOException {
        this.server = new SmallServer(() -> this::answer);
    }

    private String answer(String target, String body) {
        if (target.startsWith(SECOND)) {
            int from = target.indexOf(GID) + GID.length();
            int to = target.indexOf('&', from);
            CompletableFuture<Void> done = waiting
                    .remove(target.substring(from, to < 0 ? target.length() : to).replace("%3A", ":"));
            if (done != null) {
                done.complete(null);
            }
        }
        return SUCCESS;
    }

    /** Submits Sagas to {@code server}, for one caller. */
    public SagaSubmitter submitter(InetSocketAddress server) throws IOException {
        return submitter(server, "");
    }

    /** @param token empty for none */
    public SagaSubmitter submitter(InetSocketAddress server, String token) throws IOException {
        DtmWire wire = new DtmWire(server, token);
        String url = "http://127.0.0.1:" + this.server.address().getPort();
        String steps = "[{\"action\":\"" + url + "/first\",\"compensate\":\"" + url + "/back\"},{\"action\":\"" + url
                + "/second\",\"compensate\":\"" + url + "/back\"}]";
        return new SagaSubmitter() {
            @Override
            public void submitAndWait(String gid) throws IOException {
                CompletableFuture<Void> done = new CompletableFuture<>();
                waiting.put(gid, done);
                wire.saga(gid, steps, "[\"{}\",\"{}\"]", false);
                await(gid, done);
            }

            @Override
            public void close() throws IOException {
                wire.close();
            }
        };
    }

    private static void await(String gid, CompletableFuture<Void> done) throws IOException {
        try {
            done.get(LIMIT_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException | ExecutionException e) {
            throw new IOException("the second step of " + gid + " was not called within " + LIMIT_SECONDS + " s", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
