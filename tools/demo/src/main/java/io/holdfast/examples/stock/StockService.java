package io.holdfast.examples.stock;

import io.holdfast.api.Operation;
import io.holdfast.components.Sql;
import io.holdfast.examples.fault.PlantedBug;
import io.holdfast.examples.participant.Delivery;
import io.holdfast.examples.participant.MallService;
import io.holdfast.examples.participant.RejectedException;
import io.holdfast.examples.participant.Route;
import io.holdfast.examples.tenant.Tenant;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;

/**
 * The stock service and its tables: goods, reservations, and a log of every change. Quantities intentionally have no checks, so that goods that
 * are sold twice become visible instead of being refused.
 */
public final class StockService {
    private static final String SCHEMA = """
            CREATE TABLE {schema}.sku (
              sku_id bigint PRIMARY KEY, tenant_id text NOT NULL, hot boolean NOT NULL DEFAULT false,
              initial_qty bigint NOT NULL, available bigint NOT NULL,
              frozen bigint NOT NULL DEFAULT 0, sold bigint NOT NULL DEFAULT 0, version bigint NOT NULL DEFAULT 1);
            CREATE TABLE {schema}.reservation (
              gid text NOT NULL, branch_id text NOT NULL, order_no text NOT NULL, sku_id bigint NOT NULL,
              qty int NOT NULL, state text NOT NULL CHECK (state IN ('TRIED','CONFIRMED','CANCELLED')),
              engine text NOT NULL, updated_at timestamptz NOT NULL DEFAULT now(), PRIMARY KEY (gid, branch_id));
            CREATE TABLE {schema}.effect_log (
              id bigserial PRIMARY KEY, gid text NOT NULL, branch_id text NOT NULL, op text NOT NULL,
              engine text NOT NULL, sku_id bigint NOT NULL, d_available bigint NOT NULL, d_frozen bigint NOT NULL,
              d_sold bigint NOT NULL, applied_at timestamptz NOT NULL DEFAULT now());
            CREATE INDEX ON {schema}.effect_log (gid, branch_id, op)""";

    /**
     * The changes of the three quantities by an operation.
     *
     * @param state the new state of the reservation
     */
    private record Change(int available, int frozen, int sold, String state) {}

    /** A required quantity that disables the check. */
    private static final long UNCHECKED = Long.MIN_VALUE;

    private StockService() {
    }

    /** Creates the tables in an empty PostgreSQL database. */
    public static void create(Connection connection, Tenant tenant) throws SQLException {
        if (tenant.isNone()) {
            Sql.update(connection, "CREATE SCHEMA " + schema(tenant));
        }
        Sql.update(connection, SCHEMA.replace("{schema}", schema(tenant)));
    }

    /** Puts goods on sale. */
    public static void putOnSale(Connection connection, Tenant tenant, long skuId, String merchantId, boolean isHot,
            long qty)
            throws SQLException {
        Sql.update(connection, "INSERT INTO " + schema(tenant)
                + ".sku (sku_id, tenant_id, hot, initial_qty, available) VALUES (?, ?, ?, ?, ?)",
                skuId, merchantId, isHot, qty, qty);
    }

    /** Replaces the initial stock of an item that has not been ordered yet. */
    public static void restock(Connection connection, Tenant tenant, long skuId, long qty) throws SQLException {
        Sql.update(connection, "UPDATE " + schema(tenant) + ".sku SET initial_qty = ?, available = ? WHERE sku_id = ?",
                qty, qty, skuId);
    }

    /** The goods that many orders request at once. */
    public static Set<Long> hotSkus(Connection connection) throws SQLException {
        return Set.copyOf(Sql.query(connection, "SELECT sku_id FROM stock.sku WHERE hot", row -> row.getLong(1)));
    }

    /** Try: reserves goods. */
    static void reserve(Connection connection, Delivery delivery) throws SQLException, RejectedException {
        take(connection, delivery, held(delivery), delivery.ticket().qty());
    }

    static void reserveUnchecked(Connection connection, Delivery delivery) throws SQLException, RejectedException {
        take(connection, delivery, held(delivery), UNCHECKED);
    }

    /** Confirm: sells the reserved goods. */
    static void sell(Connection connection, Delivery delivery) throws SQLException {
        int qty = delivery.ticket().qty();
        finish(connection, delivery, new Change(0, -qty, qty, "CONFIRMED"));
    }

    /** Cancel: releases the reserved goods. */
    static void release(Connection connection, Delivery delivery) throws SQLException {
        int qty = delivery.ticket().qty();
        finish(connection, delivery, new Change(qty, -qty, 0, "CANCELLED"));
    }

    /** Saga action: sells goods at once. */
    static void take(Connection connection, Delivery delivery) throws SQLException, RejectedException {
        take(connection, delivery, bought(delivery), delivery.ticket().qty());
    }

    static void takeUnchecked(Connection connection, Delivery delivery) throws SQLException, RejectedException {
        take(connection, delivery, bought(delivery), UNCHECKED);
    }

    /** Saga compensation: puts them back on sale. */
    static void putBack(Connection connection, Delivery delivery) throws SQLException {
        int qty = delivery.ticket().qty();
        finish(connection, delivery, new Change(qty, 0, -qty, "CANCELLED"));
    }

    private static Change held(Delivery delivery) {
        return new Change(-delivery.ticket().qty(), delivery.ticket().qty(), 0, "TRIED");
    }

    private static Change bought(Delivery delivery) {
        return new Change(-delivery.ticket().qty(), 0, delivery.ticket().qty(), "CONFIRMED");
    }

    private static void take(Connection connection, Delivery delivery, Change change, long leastAvailable)
            throws SQLException, RejectedException {
        if (change(connection, delivery, change, leastAvailable) == 0) {
            throw new RejectedException("insufficient_stock");
        }
        Sql.update(connection, "INSERT INTO " + schema(delivery.tenant())
                + ".reservation (gid, branch_id, order_no, sku_id, qty, state, engine)"
                + " VALUES (?, ?, ?, ?, ?, ?, ?)",
                delivery.gid(), delivery.branchId(), delivery.ticket().requestId(), delivery.ticket().skuId(),
                delivery.ticket().qty(), change.state, delivery.engine());
    }

    private static void finish(Connection connection, Delivery delivery, Change change) throws SQLException {
        if (change(connection, delivery, change, UNCHECKED) == 0) {
            throw new IllegalStateException("sku_id=" + delivery.ticket().skuId() + " does not exist");
        }
        if (Sql.update(connection, "UPDATE " + schema(delivery.tenant())
                + ".reservation SET state = ?, updated_at = now() WHERE gid = ? AND branch_id = ?",
                change.state, delivery.gid(), delivery.branchId()) != 1) {
            throw new IllegalStateException("gid=" + delivery.gid() + " has no reservation");
        }
    }

    /** Changes the quantities and logs the change, if enough pieces are available. Returns the number of changed rows, none or one. */
    private static int change(Connection connection, Delivery delivery, Change change, long leastAvailable)
            throws SQLException {
        if (Sql.update(connection, "UPDATE " + schema(delivery.tenant())
                + ".sku SET available = available + ?, frozen = frozen + ?, sold = sold + ?,"
                + " version = version + 1 WHERE sku_id = ? AND available >= ?",
                change.available, change.frozen, change.sold, delivery.ticket().skuId(), leastAvailable) == 0) {
            return 0;
        }
        Sql.update(connection, "INSERT INTO " + schema(delivery.tenant())
                + ".effect_log (gid, branch_id, op, engine, sku_id, d_available, d_frozen, d_sold)"
                + " VALUES (?, ?, ?, ?, ?, ?, ?, ?)",
                delivery.gid(), delivery.branchId(), delivery.operation().name(), delivery.engine(),
                delivery.ticket().skuId(), change.available, change.frozen, change.sold);
        return 1;
    }

    /** The schema that holds the tables of a tenant. */
    private static String schema(Tenant tenant) {
        return tenant.schemaOr("stock");
    }

    /** The endpoints of the service with their effects. */
    public static List<Route> routes(PlantedBug plant) {
        List<Route> routes = MallService.STOCK.routes(StockService::reserve, StockService::sell, StockService::release,
                StockService::take, StockService::putBack);
        if (plant == PlantedBug.STOCK_WITHOUT_CHECK) {
            return routes.stream().map(route -> route.doing(Operation.TRY, StockService::reserveUnchecked)
                    .doing(Operation.ACTION, StockService::takeUnchecked)).toList();
        }
        if (plant == PlantedBug.CONFIRM_DOES_NOTHING) {
            return routes.stream().map(route -> route.doing(Operation.CONFIRM, (connection, delivery) -> {
                // reports success without an effect
            })).toList();
        }
        return routes;
    }
}
