package io.holdfast.examples.pay;

import io.holdfast.api.Operation;
import io.holdfast.components.Sql;
import io.holdfast.examples.fault.PlantedBug;
import io.holdfast.examples.participant.Delivery;
import io.holdfast.examples.participant.MallService;
import io.holdfast.examples.participant.OrderTicket;
import io.holdfast.examples.participant.RejectedException;
import io.holdfast.examples.participant.Route;
import io.holdfast.examples.participant.Schema;
import io.holdfast.fence.Dialect;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/**
 * The pay service and its tables: accounts, and a ledger of every change to them. Balances intentionally have no checks, so that a duplicate
 * payment becomes visible instead of being refused.
 */
public final class PayService {
    private static final Schema SCHEMA = new Schema(
            """
                    CREATE TABLE account (
                      account_id text PRIMARY KEY, kind text NOT NULL, initial_cent bigint NOT NULL,
                      available_cent bigint NOT NULL, frozen_cent bigint NOT NULL DEFAULT 0);
                    CREATE TABLE ledger (
                      id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
                      gid text NOT NULL, branch_id text NOT NULL, op text NOT NULL, engine text NOT NULL, account_id text NOT NULL,
                      d_available bigint NOT NULL, d_frozen bigint NOT NULL, applied_at timestamptz NOT NULL DEFAULT now());
                    CREATE INDEX ON ledger (gid, branch_id, op)""",
            """
                    CREATE TABLE account (
                      account_id VARCHAR(32) PRIMARY KEY, kind ENUM('user','merchant','platform') NOT NULL,
                      initial_cent BIGINT NOT NULL, available_cent BIGINT NOT NULL, frozen_cent BIGINT NOT NULL DEFAULT 0)
                      ENGINE=InnoDB;
                    CREATE TABLE ledger (
                      id BIGINT AUTO_INCREMENT PRIMARY KEY, gid VARCHAR(128) NOT NULL, branch_id VARCHAR(40) NOT NULL,
                      op ENUM('TRY','CONFIRM','CANCEL','ACTION','COMPENSATE') NOT NULL, engine ENUM('saga','tcc') NOT NULL,
                      account_id VARCHAR(32) NOT NULL, d_available BIGINT NOT NULL, d_frozen BIGINT NOT NULL,
                      applied_at DATETIME(6) NOT NULL DEFAULT now(6), KEY k (gid, branch_id, op), KEY a (account_id))
                      ENGINE=InnoDB""");

    private PayService() {
    }

    /** Creates the tables in an empty database. */
    public static void create(Connection connection, Dialect dialect) throws SQLException {
        SCHEMA.create(connection, dialect);
    }

    /**
     * Opens an account.
     *
     * @param kind        {@code user} or {@code merchant}
     * @param initialCent the initial balance
     */
    public static void open(Connection connection, String accountId, String kind, long initialCent)
            throws SQLException {
        Sql.update(connection,
                "INSERT INTO account (account_id, kind, initial_cent, available_cent) VALUES (?, ?, ?, ?)",
                accountId, kind, initialCent, initialCent);
    }

    /** Try: reserves the amount. */
    static void freeze(Connection connection, Delivery delivery) throws SQLException, RejectedException {
        OrderTicket ticket = delivery.ticket();
        withdraw(connection, delivery, ticket.amountCent());
    }

    /** Confirm: pays the reserved amount to the merchant. */
    static void capture(Connection connection, Delivery delivery) throws SQLException {
        OrderTicket ticket = delivery.ticket();
        change(connection, delivery, ticket.payer(), 0, -ticket.amountCent());
        change(connection, delivery, ticket.merchantId(), ticket.amountCent(), 0);
    }

    /** Cancel: releases the reserved amount. */
    static void release(Connection connection, Delivery delivery) throws SQLException {
        OrderTicket ticket = delivery.ticket();
        change(connection, delivery, ticket.payer(), ticket.amountCent(), -ticket.amountCent());
    }

    /** Saga action: transfers the amount from the user to the merchant. */
    static void debit(Connection connection, Delivery delivery) throws SQLException, RejectedException {
        withdraw(connection, delivery, 0);
        change(connection, delivery, delivery.ticket().merchantId(), delivery.ticket().amountCent(), 0);
    }

    /** Saga compensation: transfers it back. */
    static void refund(Connection connection, Delivery delivery) throws SQLException {
        OrderTicket ticket = delivery.ticket();
        change(connection, delivery, ticket.payer(), ticket.amountCent(), 0);
        change(connection, delivery, ticket.merchantId(), -ticket.amountCent(), 0);
    }

    private static void withdraw(Connection connection, Delivery delivery, long toFrozen)
            throws SQLException, RejectedException {
        OrderTicket ticket = delivery.ticket();
        if (Sql.update(connection,
                "UPDATE account SET available_cent = available_cent - ?, frozen_cent = frozen_cent + ?"
                        + " WHERE account_id = ? AND available_cent >= ?",
                ticket.amountCent(), toFrozen, ticket.payer(), ticket.amountCent()) == 0) {
            throw new RejectedException("insufficient_balance");
        }
        log(connection, delivery, ticket.payer(), -ticket.amountCent(), toFrozen);
    }

    static void change(Connection connection, Delivery delivery, String accountId, long available, long frozen)
            throws SQLException {
        if (Sql.update(connection,
                "UPDATE account SET available_cent = available_cent + ?, frozen_cent = frozen_cent + ?"
                        + " WHERE account_id = ?",
                available, frozen, accountId) != 1) {
            throw new IllegalStateException("account_id=" + accountId + " does not exist");
        }
        log(connection, delivery, accountId, available, frozen);
    }

    private static void log(Connection connection, Delivery delivery, String accountId, long available, long frozen)
            throws SQLException {
        Sql.update(connection, "INSERT INTO ledger (gid, branch_id, op, engine, account_id, d_available, d_frozen)"
                + " VALUES (?, ?, ?, ?, ?, ?, ?)",
                delivery.gid(), delivery.branchId(), delivery.operation().name(), delivery.engine(), accountId,
                available, frozen);
    }

    /** The endpoints of the service with their effects. */
    public static List<Route> routes(PlantedBug plant) {
        return MallService.PAY.routes(PayService::freeze, PayService::capture, PayService::release, PayService::debit,
                PayService::refund).stream().map(route -> planted(route, plant)).toList();
    }

    private static Route planted(Route route, PlantedBug plant) {
        return switch (plant) {
            case NO_FENCE -> route.withoutFence();
            case NO_FENCE_CANCEL -> route.operation() == Operation.CANCEL ? route.withoutFence() : route;
            case DOUBLE_CONFIRM -> route.doing(Operation.CONFIRM, PlantedEffects::captureTwiceAtTimes);
            case CANCEL_TRIES_AGAIN -> route.doing(Operation.CANCEL, PayService::freeze);
            case LOST_UPDATE -> route.doing(Operation.CONFIRM, PlantedEffects::captureByReadingAndWriting);
            case WRONG_REFUND -> route.doing(Operation.COMPENSATE, PlantedEffects::refundSomebodyElse);
            case NONE, ORDER_WITHOUT_FENCE, STOCK_WITHOUT_CHECK, CONFIRM_DOES_NOTHING, COUPON_CANCEL_BURNS,
                    GATEWAY_FORGETS_A_BRANCH, GATEWAY_PLACES_TWICE ->
                route;
        };
    }
}
