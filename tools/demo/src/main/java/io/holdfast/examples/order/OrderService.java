package io.holdfast.examples.order;

import io.holdfast.components.Sql;
import io.holdfast.examples.fault.PlantedBug;
import io.holdfast.examples.participant.Delivery;
import io.holdfast.examples.participant.MallService;
import io.holdfast.examples.participant.OrderTicket;
import io.holdfast.examples.participant.Route;
import io.holdfast.examples.participant.Schema;
import io.holdfast.fence.Dialect;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;

/**
 * The order service and its tables. They intentionally have no unique index on {@code request_id} and no checks: the coordinator and the fence
 * must prevent duplicates, and the schema must not hide their failures.
 */
public final class OrderService {
    private static final Schema SCHEMA = new Schema(
            """
                    CREATE TABLE orders (
                      order_no text PRIMARY KEY, request_id text NOT NULL, gid text NOT NULL, engine text NOT NULL,
                      user_id bigint NOT NULL, sku_id bigint NOT NULL, qty int NOT NULL, amount_cent bigint NOT NULL,
                      coupon_id text, status text NOT NULL, created_at timestamptz NOT NULL DEFAULT now(),
                      updated_at timestamptz NOT NULL DEFAULT now());
                    CREATE INDEX ON orders (gid);
                    CREATE INDEX ON orders (request_id);
                    CREATE TABLE effect_log (
                      id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
                      gid text NOT NULL, branch_id text NOT NULL, op text NOT NULL, engine text NOT NULL, order_no text NOT NULL,
                      applied_at timestamptz NOT NULL DEFAULT now());
                    CREATE INDEX ON effect_log (gid, branch_id, op)""",
            """
                    CREATE TABLE orders (
                      order_no VARCHAR(40) NOT NULL PRIMARY KEY, request_id VARCHAR(64) NOT NULL, gid VARCHAR(128) NOT NULL,
                      engine ENUM('saga','tcc') NOT NULL, user_id BIGINT NOT NULL, sku_id BIGINT NOT NULL, qty INT NOT NULL,
                      amount_cent BIGINT NOT NULL, coupon_id VARCHAR(40) NULL,
                      status ENUM('PENDING','CONFIRMED','CANCELLED') NOT NULL,
                      created_at DATETIME(6) NOT NULL DEFAULT now(6), updated_at DATETIME(6) NOT NULL DEFAULT now(6),
                      KEY k_req (request_id), KEY k_gid (gid), KEY k_status (status)) ENGINE=InnoDB;
                    CREATE TABLE effect_log (
                      id BIGINT AUTO_INCREMENT PRIMARY KEY, gid VARCHAR(128) NOT NULL, branch_id VARCHAR(40) NOT NULL,
                      op ENUM('TRY','CONFIRM','CANCEL','ACTION','COMPENSATE') NOT NULL, engine ENUM('saga','tcc') NOT NULL,
                      order_no VARCHAR(40) NOT NULL, applied_at DATETIME(6) NOT NULL DEFAULT now(6),
                      KEY k (gid, branch_id, op)) ENGINE=InnoDB""");

    private OrderService() {
    }

    /** Creates the tables in an empty database. */
    public static void create(Connection connection, Dialect dialect) throws SQLException {
        SCHEMA.create(connection, dialect);
    }

    static void insertPending(Connection connection, Delivery delivery) throws SQLException {
        insert(connection, delivery, "PENDING");
    }

    static void insertConfirmed(Connection connection, Delivery delivery) throws SQLException {
        insert(connection, delivery, "CONFIRMED");
    }

    static void confirm(Connection connection, Delivery delivery) throws SQLException {
        setStatus(connection, delivery, "CONFIRMED");
    }

    static void cancel(Connection connection, Delivery delivery) throws SQLException {
        setStatus(connection, delivery, "CANCELLED");
    }

    private static void insert(Connection connection, Delivery delivery, String status) throws SQLException {
        OrderTicket ticket = delivery.ticket();
        // A random number, not derived from the request: the key must not prevent a request from becoming two orders.
        String orderNo = UUID.randomUUID().toString();
        Sql.update(connection,
                "INSERT INTO orders (order_no, request_id, gid, engine, user_id, sku_id, qty, amount_cent, coupon_id,"
                        + " status) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?)",
                orderNo, ticket.requestId(), delivery.gid(), delivery.engine(), ticket.userId(), ticket.skuId(),
                ticket.qty(), ticket.amountCent(), ticket.couponId(), status);
        log(connection, delivery, List.of(orderNo));
    }

    private static void setStatus(Connection connection, Delivery delivery, String status) throws SQLException {
        List<String> orderNos = Sql.query(connection, "SELECT order_no FROM orders WHERE gid = ? FOR UPDATE",
                row -> row.getString(1), delivery.gid());
        if (orderNos.isEmpty()) {
            throw new IllegalStateException("gid=" + delivery.gid() + " has no order");
        }
        Sql.update(connection, "UPDATE orders SET status = ?, updated_at = now() WHERE gid = ?",
                status, delivery.gid());
        log(connection, delivery, orderNos);
    }

    /** Adds one row for each changed order. */
    private static void log(Connection connection, Delivery delivery, List<String> orderNos) throws SQLException {
        for (String orderNo : orderNos) {
            Sql.update(connection,
                    "INSERT INTO effect_log (gid, branch_id, op, engine, order_no) VALUES (?, ?, ?, ?, ?)",
                    delivery.gid(), delivery.branchId(), delivery.operation().name(), delivery.engine(), orderNo);
        }
    }

    /** The endpoints of the service with their effects. */
    public static List<Route> routes(PlantedBug plant) {
        List<Route> routes = MallService.ORDER.routes(OrderService::insertPending, OrderService::confirm,
                OrderService::cancel, OrderService::insertConfirmed, OrderService::cancel);
        return plant == PlantedBug.ORDER_WITHOUT_FENCE ? routes.stream().map(Route::withoutFence).toList() : routes;
    }
}
