package io.holdfast.examples.demo;

import io.holdfast.components.MariaDbServer;
import io.holdfast.components.MissingProgramException;
import io.holdfast.components.PostgresServer;
import io.holdfast.components.RedisServer;
import io.holdfast.components.Sql;
import io.holdfast.components.WorkDirectory;
import io.holdfast.examples.market.Market;
import io.holdfast.examples.market.OpeningStock;
import io.holdfast.examples.market.Provisioning;
import io.holdfast.examples.participant.Databases;
import io.holdfast.examples.participant.MallService;
import io.holdfast.examples.process.EmbeddedDatabase;
import io.holdfast.examples.stock.RedisStock;
import io.holdfast.examples.tenant.SqlUsers;
import io.holdfast.examples.tenant.Tenant;
import io.holdfast.fence.Dialect;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The databases of the services, one for each, with their contents before the first order.
 *
 * @param urls      their JDBC URLs
 * @param redisPort port of the Redis with the hot goods; null if the database of the stock service has them
 */
record Backends(Map<MallService, String> urls, @Nullable Integer redisPort) {
    /** A database server with one database for each service. */
    private interface DatabaseServer {
        String url(String database);
    }

    /**
     * Starts the necessary servers and creates all databases.
     *
     * @throws MissingProgramException if the machine lacks one of them
     */
    static Backends create(DemoSettings settings, WorkDirectory directory)
            throws MissingProgramException, IOException, SQLException, InterruptedException {
        Market market = settings.market();
        Backends backends = switch (settings.components()) {
            case EMBEDDED -> startOne(directory);
            case REAL -> startReal(directory);
        };
        if (settings.tenants() == 0) {
            Provisioning.withoutTenants(backends.urls, market);
        } else {
            try (Connection connection = DriverManager.getConnection(backends.url(MallService.ORDER))) {
                SqlUsers.createForPools(connection);
            }
            Provisioning.addTenants(backends.urls, market, Tenant.first(settings.tenants()));
        }
        backends.stockRedis(market);
        return backends;
    }

    /** Prepares the databases for a run with more orders. */
    void enlarge(Market provisioned, Market larger) throws IOException, SQLException {
        try (Connection stock = DriverManager.getConnection(url(MallService.STOCK));
                Connection coupon = DriverManager.getConnection(url(MallService.COUPON))) {
            OpeningStock.enlarge(provisioned, larger, stock, coupon);
        }
        stockRedis(larger);
    }

    private void stockRedis(Market market) throws IOException {
        if (redisPort != null) {
            try (RedisStock redis = RedisStock.connect(redisPort)) {
                OpeningStock.putHotOnSale(market, redis);
            }
        }
    }

    String url(MallService service) {
        return Objects.requireNonNull(urls.get(service), () -> service + " has no database");
    }

    /** An installed release has no PostgreSQL: it takes that of the machine. */
    private static Backends startOne(WorkDirectory directory)
            throws MissingProgramException, IOException, SQLException, InterruptedException {
        if (EmbeddedDatabase.isHere()) {
            EmbeddedDatabase postgres = EmbeddedDatabase.start(directory);
            return new Backends(urls(postgres::url, postgres::url), null);
        }
        PostgresServer postgres = PostgresServer.start(directory);
        return new Backends(urls(postgres::url, postgres::url), null);
    }

    private static Backends startReal(WorkDirectory directory)
            throws MissingProgramException, IOException, SQLException, InterruptedException {
        // The fastest first, so that a missing program is reported early.
        RedisServer redis = RedisServer.start(directory, "--appendonly", "yes", "--appendfsync", "always",
                "--maxmemory-policy", "noeviction");
        PostgresServer postgres = PostgresServer.start(directory);
        MariaDbServer mariaDb = MariaDbServer.start(directory, "--max-connections=100");
        return new Backends(urls(mariaDb::url, postgres::url), redis.port());
    }

    /** Creates a database for each service. */
    private static Map<MallService, String> urls(DatabaseServer ordersAndMoney, DatabaseServer postgres)
            throws SQLException {
        Map<MallService, String> urls = new EnumMap<>(MallService.class);
        for (MallService service : MallService.values()) {
            DatabaseServer server = switch (service) {
                case ORDER, PAY -> ordersAndMoney;
                case STOCK, COUPON -> postgres;
            };
            String name = "mall_" + service.wireName();
            String url = server.url(name);
            // MariaDB's driver creates it with the first connection.
            if (Databases.dialectOf(url) == Dialect.POSTGRESQL) {
                try (Connection connection = DriverManager.getConnection(server.url("postgres"))) {
                    Sql.update(connection, "CREATE DATABASE " + name);
                }
            }
            urls.put(service, url);
        }
        return urls;
    }
}
