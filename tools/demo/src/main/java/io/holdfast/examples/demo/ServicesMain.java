package io.holdfast.examples.demo;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.components.WorkDirectory;
import io.holdfast.examples.coupon.CouponService;
import io.holdfast.examples.order.OrderService;
import io.holdfast.examples.participant.BranchFence;
import io.holdfast.examples.participant.Databases;
import io.holdfast.examples.participant.FencedStore;
import io.holdfast.examples.participant.LoggedStore;
import io.holdfast.examples.participant.MallService;
import io.holdfast.examples.participant.ParticipantServer;
import io.holdfast.examples.participant.Route;
import io.holdfast.examples.participant.TenantPool;
import io.holdfast.examples.pay.PayService;
import io.holdfast.examples.process.ShopConfig;
import io.holdfast.examples.rest.RestClient;
import io.holdfast.examples.stock.HotAndColdStock;
import io.holdfast.examples.stock.NestedTcc;
import io.holdfast.examples.stock.RedisStock;
import io.holdfast.examples.stock.StockService;
import io.holdfast.examples.tenant.SqlUsers;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.LoggerFactory;

/**
 * Runs the services in one process, each with its own port, database and connection pool. On a machine with two processors, four cold
 * JVMs would use most of a short run; a single one leaves this time to the orders. The services share nothing but the process.
 */
final class ServicesMain {

    private static final int CONNECTIONS = 12;
    /** With two busy cores a start can take long; failures of connections to the database are not part of this demo. */
    private static final long CONNECT_MILLIS = 20_000;
    private static final Duration COORDINATOR_TIMEOUT = Duration.ofSeconds(3);

    private ServicesMain() {
    }

    static void main(String[] arguments) throws IOException {
        ShopConfig config = ShopConfig.serve(arguments, ServicesMain::startAll);
        // The demo was killed. Only this child cleans up: two would kill each other before the deletion is complete.
        WorkDirectory.discard(config.directory());
        Runtime.getRuntime().halt(0);
    }

    private static void startAll(ShopConfig config) throws IOException, SQLException {
        for (MallService service : config.databases().keySet()) {
            List<Route> routes = new ArrayList<>(switch (service) {
                case ORDER -> OrderService.routes(config.plant());
                case STOCK -> StockService.routes(config.plant());
                case PAY -> PayService.routes(config.plant());
                case COUPON -> CouponService.routes(config.plant());
            });
            FencedStore store = database(config.database(service), config.hasTenants());
            if (service == MallService.STOCK) {
                store = stock(config, store, routes);
                routes.addAll(NestedTcc.ROUTES);
            }
            ParticipantServer.start(
                    new LoggedStore(LoggerFactory.getLogger("mall." + service.wireName() + "-service"), store), routes,
                    config.faultPlan(), config.service(service).getPort());
        }
    }

    private static FencedStore database(String url, boolean hasTenants) throws SQLException {
        HikariConfig pool = new HikariConfig();
        pool.setJdbcUrl(hasTenants ? SqlUsers.login(url, SqlUsers.POOL) : url);
        pool.setMaximumPoolSize(CONNECTIONS);
        // The default of PostgreSQL. The default of MariaDB would lock gaps between unrelated orders.
        pool.setTransactionIsolation("TRANSACTION_READ_COMMITTED");
        pool.setConnectionTimeout(CONNECT_MILLIS);
        return hasTenants
                ? new TenantPool(pool).store()
                : BranchFence.in(new HikariDataSource(pool), Databases.dialectOf(url));
    }

    private static FencedStore stock(ShopConfig config, FencedStore database, List<Route> routes)
            throws IOException, SQLException {
        FencedStore nesting = new NestedTcc(database, routes, new RestClient(config.nodes(), COORDINATOR_TIMEOUT),
                config.service(MallService.STOCK));
        Integer redisPort = config.redisPort();
        if (redisPort == null) {
            return nesting;
        }
        try (Connection connection = DriverManager.getConnection(config.database(MallService.STOCK))) {
            return new HotAndColdStock(StockService.hotSkus(connection), RedisStock.connect(redisPort), nesting);
        }
    }
}
