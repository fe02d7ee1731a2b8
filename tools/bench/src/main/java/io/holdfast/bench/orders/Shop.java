package io.holdfast.bench.orders;

import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.bench.wire.KeepAlive;
import io.holdfast.bench.wire.PerCaller;
import io.holdfast.bench.wire.SmallServer;
import io.holdfast.client.internal.ClientRuntime;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;

/** A connection pool and a client that place orders. Thread-safe, with one thread per caller number. */
final class Shop implements AutoCloseable {
    private static final int POOL_SIZE = 16;
    private static final int SLOTS = 8;
    private static final int RESPONSE_MILLIS = 60_000;

    private final HikariDataSource pool = new HikariDataSource();
    private final Role role;
    private final ClientRuntime holdfast;
    private final Branches branches;
    private final SmallServer listener;
    private final PerCaller<KeepAlive> service;

    /** @param servicePort the {@link #port} of the shop that has the branches; used by {@link Role#JOINING} only */
    Shop(Role role, String databaseUrl, int serverPort, int servicePort) throws IOException {
        this.role = role;
        pool.setJdbcUrl(databaseUrl);
        pool.setMaximumPoolSize(POOL_SIZE);
        holdfast = ClientRuntime.connect(
                Map.of("holdfast.server", "http://127.0.0.1:" + serverPort, "holdfast.slots", Integer.toString(SLOTS)));
        branches = switch (role) {
            case LOCAL -> Branches.local(holdfast, pool);
            case BATCHED -> BatchedBranches.local(holdfast, pool);
            case RELAYING, JOINING -> Branches.remote(holdfast);
        };
        listener = JoinedService.serve(holdfast, branches);
        service = new PerCaller<>(role == Role.JOINING ? OrderLoad.MAX_CALLERS : 0,
                () -> new KeepAlive(new InetSocketAddress(InetAddress.getLoopbackAddress(), servicePort),
                        RESPONSE_MILLIS));
    }

    /** Where this shop accepts joined requests. */
    int port() {
        return listener.address().getPort();
    }

    void order(Side side, int caller, int item, int buyer) throws SQLException {
        switch (side) {
            case BASELINE -> {
                commit(Table.STOCK::reserve, item);
                commit(Table.MONEY::reserve, buyer);
                commit(Table.STOCK::confirm, item);
                commit(Table.MONEY::confirm, buyer);
            }
            case HOLDFAST -> holdfast.tcc().run(() -> {
                reserve(caller, Table.STOCK, item);
                reserve(caller, Table.MONEY, buyer);
            }).get();
        }
    }

    private void reserve(int caller, Table table, int id) {
        if (role == Role.JOINING) {
            JoinedService.reserve(service.of(caller), table, id);
        } else {
            branches.reserve(table, id);
        }
    }

    private void commit(Table.Update update, int id) throws SQLException {
        try (Connection connection = pool.getConnection()) {
            connection.setAutoCommit(false);
            update.run(connection, id);
            connection.commit();
        }
    }

    @Override
    public void close() throws IOException {
        try (pool; holdfast; listener) {
            service.close();
        }
    }
}
