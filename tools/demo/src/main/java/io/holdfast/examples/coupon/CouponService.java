package io.holdfast.examples.coupon;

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
import org.jspecify.annotations.Nullable;

/** The coupon service and its tables: coupons, each good for one order, and a log of every change. */
public final class CouponService {
    private static final String SCHEMA = """
            CREATE TABLE {schema}.coupon (
              coupon_id text PRIMARY KEY, user_id bigint NOT NULL, face_cent bigint NOT NULL,
              state text NOT NULL CHECK (state IN ('UNUSED','LOCKED','USED')), gid text);
            CREATE TABLE {schema}.effect_log (
              id bigserial PRIMARY KEY, gid text NOT NULL, branch_id text NOT NULL, op text NOT NULL,
              engine text NOT NULL, coupon_id text NOT NULL, applied_at timestamptz NOT NULL DEFAULT now());
            CREATE INDEX ON {schema}.effect_log (gid, branch_id, op)""";

    private CouponService() {
    }

    /** Creates the tables in an empty PostgreSQL database. */
    public static void create(Connection connection, Tenant tenant) throws SQLException {
        if (tenant.isNone()) {
            Sql.update(connection, "CREATE SCHEMA " + schema(tenant));
        }
        Sql.update(connection, SCHEMA.replace("{schema}", schema(tenant)));
    }

    /** Gives a coupon to a user. */
    public static void issue(Connection connection, Tenant tenant, String couponId, long userId, long faceCent)
            throws SQLException {
        Sql.update(connection, "INSERT INTO " + schema(tenant)
                + ".coupon (coupon_id, user_id, face_cent, state) VALUES (?, ?, ?, 'UNUSED')",
                couponId, userId, faceCent);
    }

    /** Try: locks the coupon for this order. */
    static void lock(Connection connection, Delivery delivery) throws SQLException, RejectedException {
        take(connection, delivery, "LOCKED");
    }

    /** Confirm: uses the locked coupon. */
    static void confirm(Connection connection, Delivery delivery) throws SQLException {
        change(connection, delivery, "LOCKED", "USED", delivery.gid());
    }

    /** Cancel: unlocks the coupon. */
    static void unlock(Connection connection, Delivery delivery) throws SQLException {
        change(connection, delivery, "LOCKED", "UNUSED", null);
    }

    /** Saga action: uses the coupon at once. */
    static void use(Connection connection, Delivery delivery) throws SQLException, RejectedException {
        take(connection, delivery, "USED");
    }

    /** Saga compensation: makes the coupon usable again. */
    static void giveBack(Connection connection, Delivery delivery) throws SQLException {
        change(connection, delivery, "USED", "UNUSED", null);
    }

    private static void take(Connection connection, Delivery delivery, String state)
            throws SQLException, RejectedException {
        if (Sql.update(connection, "UPDATE " + schema(delivery.tenant()) + ".coupon SET state = ?, gid = ?"
                + " WHERE coupon_id = ? AND user_id = ? AND state = 'UNUSED'",
                state, delivery.gid(), delivery.ticket().couponId(), delivery.ticket().userId()) == 0) {
            throw new RejectedException("coupon_not_usable");
        }
        log(connection, delivery);
    }

    private static void change(Connection connection, Delivery delivery, String from, String to,
            @Nullable String gid) throws SQLException {
        if (Sql.update(connection, "UPDATE " + schema(delivery.tenant())
                + ".coupon SET state = ?, gid = ? WHERE coupon_id = ? AND gid = ? AND state = ?",
                to, gid, delivery.ticket().couponId(), delivery.gid(), from) != 1) {
            throw new IllegalStateException(
                    "coupon_id=" + delivery.ticket().couponId() + " is not " + from + " by gid=" + delivery.gid());
        }
        log(connection, delivery);
    }

    private static void log(Connection connection, Delivery delivery) throws SQLException {
        Sql.update(connection, "INSERT INTO " + schema(delivery.tenant())
                + ".effect_log (gid, branch_id, op, engine, coupon_id) VALUES (?, ?, ?, ?, ?)",
                delivery.gid(), delivery.branchId(), delivery.operation().name(), delivery.engine(),
                delivery.ticket().couponId());
    }

    /** The schema that holds the tables of a tenant. */
    private static String schema(Tenant tenant) {
        return tenant.schemaOr("coupon");
    }

    /** The endpoints of the service with their effects. */
    public static List<Route> routes(PlantedBug plant) {
        List<Route> routes = MallService.COUPON.routes(CouponService::lock, CouponService::confirm,
                CouponService::unlock,
                CouponService::use, CouponService::giveBack);
        return plant == PlantedBug.COUPON_CANCEL_BURNS
                ? routes.stream().map(route -> route.doing(Operation.CANCEL, CouponService::confirm)).toList()
                : routes;
    }
}
