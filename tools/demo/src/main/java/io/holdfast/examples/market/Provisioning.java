package io.holdfast.examples.market;

import io.holdfast.examples.coupon.CouponService;
import io.holdfast.examples.order.OrderService;
import io.holdfast.examples.participant.BranchFence;
import io.holdfast.examples.participant.Databases;
import io.holdfast.examples.participant.MallService;
import io.holdfast.examples.pay.PayService;
import io.holdfast.examples.stock.StockService;
import io.holdfast.examples.tenant.SqlUsers;
import io.holdfast.examples.tenant.Tenant;
import io.holdfast.fence.Dialect;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

/** Creates and fills the tables of the services. */
public final class Provisioning {

    private Provisioning() {
    }

    /** @param urls the administrator's JDBC URL for the database of each service */
    public static void withoutTenants(Map<MallService, String> urls, Market market) throws SQLException {
        for (Map.Entry<MallService, String> database : urls.entrySet()) {
            try (Connection connection = DriverManager.getConnection(database.getValue())) {
                fill(database.getKey(), connection, Databases.dialectOf(database.getValue()), market, Tenant.NONE);
            }
        }
    }

    /** Gives each tenant an SQL user, and a schema in every database. The databases must share one PostgreSQL server. */
    public static void addTenants(Map<MallService, String> urls, Market market, List<Tenant> tenants)
            throws SQLException {
        try (Connection connection = DriverManager.getConnection(urls.values().iterator().next())) {
            for (Tenant tenant : tenants) {
                SqlUsers.create(connection, tenant);
            }
        }
        for (Map.Entry<MallService, String> database : urls.entrySet()) {
            try (Connection connection = DriverManager.getConnection(database.getValue())) {
                connection.setAutoCommit(false);
                for (Tenant tenant : tenants) {
                    SqlUsers.createSchema(connection, tenant);
                    BranchFence.createTable(connection, Dialect.POSTGRESQL);
                    fill(database.getKey(), connection, Dialect.POSTGRESQL, market, tenant);
                    connection.commit();
                }
            }
        }
    }

    private static void fill(MallService service, Connection connection, Dialect dialect, Market market, Tenant tenant)
            throws SQLException {
        switch (service) {
            case ORDER -> OrderService.create(connection, dialect);
            case PAY -> {
                PayService.create(connection, dialect);
                OpeningStock.openAccounts(market, tenant, connection);
            }
            case STOCK -> {
                StockService.create(connection, tenant);
                OpeningStock.putOnSale(market, tenant, connection);
            }
            case COUPON -> {
                CouponService.create(connection, tenant);
                OpeningStock.issueCoupons(market, tenant, connection);
            }
        }
    }
}
