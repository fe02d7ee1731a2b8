package io.holdfast.bench.orders;

import io.holdfast.bench.process.ChildJvm;
import io.holdfast.components.ChildProcess;
import io.holdfast.components.HoldfastServer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Controls an {@link OrderApplication}. Used by one thread. */
public final class OrderJvm implements AutoCloseable {
    private static final Duration RESPONSE_LIMIT = Duration.ofMinutes(2);

    private final ChildJvm child;
    private boolean isConnected;
    private int port;

    public OrderJvm(ChildJvm child) {
        this.child = child;
    }

    /** Replaces the client and the pool. This application implements the branches itself. */
    public Deployment connect(Role role, OrderDatabase database, HoldfastServer server)
            throws IOException, InterruptedException {
        open(role, database, server, 0);
        return new Deployment(role, database, server, List.of(this));
    }

    /** Replaces the client and the pool. The application of another deployment implements the branches. */
    public Deployment connect(Role role, Deployment service) throws IOException, InterruptedException {
        open(role, service.database(), service.server(), service.caller().port);
        return new Deployment(role, service.database(), service.server(), List.of(this, service.caller()));
    }

    private void open(Role role, OrderDatabase database, HoldfastServer server, int servicePort)
            throws IOException, InterruptedException {
        disconnect();
        port = child.ask(request(role, database.url(), server.port(), servicePort), RESPONSE_LIMIT, Integer.class);
        isConnected = true;
    }

    /** Closes the client and the pool, so that this application receives no more Confirms. */
    public void disconnect() throws IOException, InterruptedException {
        if (isConnected) {
            child.ask(List.of(), RESPONSE_LIMIT, String.class);
            isConnected = false;
        }
    }

    void startRound(Side side, OrderLoad load, int leadMillis, int millis) throws IOException, InterruptedException {
        child.ask(request(side, load.items(), load.callers(), leadMillis, millis), RESPONSE_LIMIT, String.class);
    }

    OrderApplication.Placed awaitRound() throws IOException, InterruptedException {
        return child.await(RESPONSE_LIMIT, OrderApplication.Placed.class);
    }

    ChildProcess process() {
        return child.process();
    }

    private static List<String> request(Object... values) {
        return Stream.of(values).map(String::valueOf).toList();
    }

    @Override
    public void close() {
        child.close();
    }
}
