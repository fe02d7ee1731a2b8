package io.holdfast.examples.verifier;

import io.holdfast.components.Sql;
import io.holdfast.examples.journal.Journal;
import io.holdfast.examples.participant.MallService;
import io.holdfast.examples.participant.OrderTicket;
import io.holdfast.examples.stock.NestedTcc;
import io.holdfast.examples.stock.RedisStock;
import io.holdfast.examples.tenant.Tenant;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Copies all evidence into temporary tables of one PostgreSQL connection, regardless of the original database. */
final class EvidenceTables {

    private static final String TABLES = """
            CREATE TEMPORARY TABLE journal (request_id text, first_status text, last_status text, reason text, user_id bigint,
              merchant_id text, sku_id bigint, qty bigint, amount_cent bigint, coupon_id text);
            CREATE TEMPORARY TABLE orders (request_id text, gid text, user_id bigint, sku_id bigint, qty bigint,
              amount_cent bigint, coupon_id text, status text);
            CREATE TEMPORARY TABLE order_effect (gid text, branch_id text, op text);
            CREATE TEMPORARY TABLE account (account_id text, kind text, initial_cent bigint, available_cent bigint,
              frozen_cent bigint);
            CREATE TEMPORARY TABLE ledger (gid text, branch_id text, op text, account_id text, d_available bigint,
              d_frozen bigint);
            CREATE TEMPORARY TABLE sku (sku_id bigint, hot boolean, initial_qty bigint, available bigint, frozen bigint, sold bigint);
            CREATE TEMPORARY TABLE reservation (gid text, branch_id text, state text);
            CREATE TEMPORARY TABLE stock_effect (gid text, branch_id text, op text, sku_id bigint, d_available bigint,
              d_frozen bigint, d_sold bigint);
            CREATE TEMPORARY TABLE coupon (coupon_id text, user_id bigint, state text, gid text);
            CREATE TEMPORARY TABLE coupon_effect (gid text, branch_id text, op text)""";
    private static final String DOUBLE_EFFECTS = """
            CREATE TEMPORARY VIEW double_effects AS
            SELECT (SELECT count(*) FROM (SELECT 1 FROM order_effect GROUP BY gid, branch_id, op HAVING count(*) > 1) AS a)
              + (SELECT count(*) FROM (SELECT DISTINCT gid, branch_id, op FROM ledger
                GROUP BY gid, branch_id, op, account_id HAVING count(*) > 1) AS b)
              + (SELECT count(*) FROM (SELECT 1 FROM stock_effect GROUP BY gid, branch_id, op HAVING count(*) > 1) AS c)
              + (SELECT count(*) FROM (SELECT 1 FROM coupon_effect GROUP BY gid, branch_id, op HAVING count(*) > 1) AS d)""";
    /** One row for each transaction known to any service: its order, payment, goods and coupon. */
    private static final String BY_TRANSACTION = """
            CREATE TEMPORARY VIEW by_transaction AS
            WITH part AS (SELECT gid, amount_cent AS price, 0 AS paid, qty AS ordered, 0 AS sold,
                CASE WHEN coupon_id IS NULL THEN 0 ELSE 1 END AS wanted, 0 AS used FROM orders WHERE status = 'CONFIRMED'
              UNION ALL SELECT gid, 0, d_available, 0, 0, 0, 0 FROM ledger JOIN account USING (account_id)
                WHERE kind = 'merchant'
              UNION ALL SELECT gid, 0, 0, 0, d_sold, 0, 0 FROM stock_effect
              UNION ALL SELECT gid, 0, 0, 0, 0, 0, 1 FROM coupon WHERE state = 'USED'),
            total AS (SELECT gid, sum(price) AS price, sum(paid) AS paid, sum(ordered) AS ordered, sum(sold) AS sold,
              sum(wanted) AS wanted, sum(used) AS used FROM part GROUP BY gid)
            TABLE total""";

    private EvidenceTables() {
    }

    /** Copies the evidence of a tenant, logged in as its SQL user. The tables end with the connection. */
    static void load(Connection tables, Evidence evidence, Tenant tenant, List<Journal.Entry> journal)
            throws IOException, SQLException {
        tables.setAutoCommit(false);
        Sql.update(tables, String.join(";", TABLES, DOUBLE_EFFECTS, BY_TRANSACTION));
        insert(tables, "journal", journal.stream().map(EvidenceTables::row).toList());
        for (MallService service : MallService.values()) {
            try (Connection source = DriverManager.getConnection(tenant.login(evidence.url(service)))) {
                for (Map.Entry<String, String> copy : queries(service, tenant.schemaOr(service.wireName()))
                        .entrySet()) {
                    insert(tables, copy.getKey(), Sql.query(source, copy.getValue(), EvidenceTables::row));
                }
            }
        }
        if (evidence.redisPort() != null) {
            try (RedisStock redis = RedisStock.connect(evidence.redisPort())) {
                new RedisEvidence(tables, redis).load();
            }
        }
        // The effects of a nested TCC count for the order that began it. Their branch id keeps them distinct.
        for (String table : List.of("reservation", "stock_effect")) {
            Sql.update(tables, "UPDATE pg_temp." + table + " SET gid = regexp_replace(gid, ?, '')",
                    NestedTcc.GID_SUFFIX + "$");
        }
    }

    /** The query in the service's database for each temporary table. */
    private static Map<String, String> queries(MallService service, String schema) {
        return switch (service) {
            case ORDER -> Map.of(
                    "orders",
                    "SELECT request_id, gid, user_id, sku_id, qty, amount_cent, coupon_id, status FROM orders",
                    "order_effect", "SELECT gid, branch_id, op FROM effect_log");
            case PAY -> Map.of(
                    "account", "SELECT account_id, kind, initial_cent, available_cent, frozen_cent FROM account",
                    "ledger", "SELECT gid, branch_id, op, account_id, d_available, d_frozen FROM ledger");
            case STOCK -> Map.of(
                    "sku", "SELECT sku_id, hot, initial_qty, available, frozen, sold FROM " + schema + ".sku",
                    "reservation", "SELECT gid, branch_id, state FROM " + schema + ".reservation",
                    "stock_effect",
                    "SELECT gid, branch_id, op, sku_id, d_available, d_frozen, d_sold FROM " + schema + ".effect_log");
            case COUPON -> Map.of(
                    "coupon", "SELECT coupon_id, user_id, state, gid FROM " + schema + ".coupon",
                    "coupon_effect", "SELECT gid, branch_id, op FROM " + schema + ".effect_log");
        };
    }

    private static List<@Nullable Object> row(Journal.Entry entry) {
        OrderTicket asked = entry.asked();
        return Arrays.asList(asked.requestId(), entry.first().name(), entry.last().name(), entry.reason(),
                asked.userId(),
                asked.merchantId(), asked.skuId(), asked.qty(), asked.amountCent(), asked.couponId());
    }

    /** All values are whole numbers, texts or booleans, but each database has its own types for them. */
    private static List<@Nullable Object> row(ResultSet source) throws SQLException {
        List<@Nullable Object> row = new ArrayList<>();
        for (int i = 1; i <= source.getMetaData().getColumnCount(); i++) {
            Object value = source.getObject(i);
            row.add(value instanceof Number number ? (Object) number.longValue() : value);
        }
        return row;
    }

    private static void insert(Connection tables, String table, List<? extends List<?>> rows) throws SQLException {
        if (!rows.isEmpty()) {
            String values = String.join(", ", Collections.nCopies(rows.getFirst().size(), "?"));
            Sql.batch(tables, "INSERT INTO pg_temp." + table + " VALUES (" + values + ")", rows);
        }
    }
}
