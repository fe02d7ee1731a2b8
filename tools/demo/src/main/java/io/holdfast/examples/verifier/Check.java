package io.holdfast.examples.verifier;

/** The guarantees that the demo verifies. Each is a query over the {@link EvidenceTables} that must return 0. */
public enum Check {

    /** The client saw a confirmation, but there is no confirmed order. */
    LOST("lost", Section.SAFETY, """
            SELECT count(*) FROM journal j WHERE j.last_status = 'CONFIRMED'
            AND NOT EXISTS (SELECT 1 FROM orders o WHERE o.request_id = j.request_id AND o.status = 'CONFIRMED')"""),
    /** One request with two confirmed orders, or an operation of a branch that took effect twice. */
    DUPLICATED("duplicated", Section.SAFETY, """
            SELECT count(*) + (TABLE double_effects) FROM (SELECT request_id FROM orders WHERE status = 'CONFIRMED'
            GROUP BY request_id HAVING count(*) > 1) AS twice"""),
    /** There is a confirmed order, but the client saw a rejection or no outcome, or never sent the request. */
    PHANTOM("phantom", Section.SAFETY, """
            SELECT count(DISTINCT o.request_id) FROM orders o LEFT JOIN journal j USING (request_id)
            WHERE o.status = 'CONFIRMED' AND j.last_status IS DISTINCT FROM 'CONFIRMED'"""),
    /** Items of which more are sold or reserved than existed, and negative quantities and balances. */
    OVERSOLD("oversold", Section.SAFETY,
            """
                    SELECT (SELECT count(*) FROM account WHERE available_cent < 0 OR frozen_cent < 0)
                      + (SELECT count(*) FROM sku WHERE sold + frozen > initial_qty OR available < 0 OR frozen < 0 OR sold < 0)"""),
    /** By how much the sum of all balances has changed. */
    MONEY_DRIFT("moneyDriftCent", Section.SAFETY, """
            SELECT abs(coalesce(sum(available_cent + frozen_cent - initial_cent), 0))::bigint FROM account"""),
    /** Money that is still frozen; negative amounts count as well. */
    FROZEN_LEFT("frozenLeftCent", Section.SAFETY, """
            SELECT coalesce(sum(abs(frozen_cent)), 0)::bigint FROM account"""),
    /** Pending orders, open holds on money and goods, and locked coupons. Each branch counts once. */
    RESERVATIONS_LEFT("reservationsLeft", Section.SAFETY, """
            SELECT (SELECT count(*) FROM orders WHERE status = 'PENDING')
              + (SELECT count(*) FROM (SELECT 1 FROM ledger GROUP BY gid HAVING sum(d_frozen) <> 0) AS money)
              + (SELECT count(*) FROM (SELECT gid FROM reservation WHERE state = 'TRIED'
                UNION SELECT gid FROM stock_effect GROUP BY gid HAVING sum(d_frozen) <> 0) AS goods)
              + (SELECT count(*) FROM coupon WHERE state = 'LOCKED')"""),
    /** Transactions that are only partly in effect: order, payment, goods, coupon. */
    MIXED("mixedDecisions", Section.SAFETY, """
            SELECT count(*) FROM by_transaction WHERE (price <> 0) <> (paid <> 0) OR (ordered <> 0) <> (sold <> 0)
              OR (wanted <> 0) <> (used <> 0)"""),
    /** Operations of a branch that took effect more than once; part of {@link #DUPLICATED}. */
    DOUBLE_EFFECTS("doubleEffects", Section.DETAILS, "TABLE double_effects"),
    /** The difference between the income of merchants and the price of confirmed orders. */
    MISPAID("mispaidCent", Section.DETAILS, """
            SELECT coalesce(sum(abs(price - paid)), 0)::bigint FROM by_transaction WHERE price <> 0 AND paid <> 0"""),
    /** The difference between the payments of each buyer and the price of their confirmed orders. */
    MISCHARGED("mischargedCent", Section.DETAILS,
            """
                    WITH owed AS (SELECT gid, 'user-' || user_id AS account_id, sum(amount_cent) AS price_cent FROM orders
                      WHERE status = 'CONFIRMED' GROUP BY gid, user_id),
                    taken AS (SELECT gid, account_id, -sum(d_available) AS taken_cent FROM ledger JOIN account USING (account_id)
                      WHERE kind <> 'merchant' GROUP BY gid, account_id)
                    SELECT coalesce(sum(abs(coalesce(o.price_cent, 0) - coalesce(t.taken_cent, 0))), 0)::bigint
                    FROM owed o FULL JOIN taken t USING (gid, account_id)"""),
    /** The difference between balances and ledger. */
    LEDGER_DRIFT("ledgerDriftCent", Section.DETAILS, """
            SELECT coalesce(sum(abs(a.available_cent - a.initial_cent - coalesce(l.available, 0))
              + abs(a.frozen_cent - coalesce(l.frozen, 0))), 0)::bigint
            FROM account a LEFT JOIN (SELECT account_id, sum(d_available) AS available, sum(d_frozen) AS frozen
              FROM ledger GROUP BY account_id) l USING (account_id)"""),
    /** The difference between the units sold and the units in confirmed orders. */
    MISDELIVERED("misdelivered", Section.DETAILS,
            """
                    WITH owed AS (SELECT gid, sku_id, sum(qty) AS qty FROM orders WHERE status = 'CONFIRMED' GROUP BY gid, sku_id),
                    given AS (SELECT gid, sku_id, sum(d_sold) AS qty FROM stock_effect GROUP BY gid, sku_id)
                    SELECT coalesce(sum(abs(coalesce(o.qty, 0) - coalesce(g.qty, 0))), 0)::bigint
                    FROM owed o FULL JOIN given g USING (gid, sku_id)"""),
    /** The difference between quantities, their log and the initial stock. */
    STOCK_DRIFT("stockDrift", Section.DETAILS, """
            SELECT coalesce(sum(abs(s.available - s.initial_qty - coalesce(l.available, 0))
              + abs(s.frozen - coalesce(l.frozen, 0)) + abs(s.sold - coalesce(l.sold, 0))
              + abs(s.available + s.frozen + s.sold - s.initial_qty)), 0)::bigint
            FROM sku s LEFT JOIN (SELECT sku_id, sum(d_available) AS available, sum(d_frozen) AS frozen,
              sum(d_sold) AS sold FROM stock_effect GROUP BY sku_id) l USING (sku_id)"""),
    /** Orders whose buyer, item, quantity, coupon or amount differs from the client's request. */
    MISORDERED("misordered", Section.DETAILS, """
            SELECT count(*) FROM orders o JOIN journal j USING (request_id) WHERE o.user_id <> j.user_id
              OR o.sku_id <> j.sku_id OR o.qty <> j.qty OR o.amount_cent <> j.amount_cent
              OR o.coupon_id IS DISTINCT FROM j.coupon_id"""),
    /** Income of merchants from orders whose item belongs to another merchant, according to the client. */
    WRONG_MERCHANT("wrongMerchantCent", Section.DETAILS, """
            SELECT coalesce(sum(abs(cent)), 0)::bigint FROM (SELECT sum(l.d_available) AS cent FROM ledger l
              JOIN account a USING (account_id) JOIN (SELECT DISTINCT gid, request_id FROM orders) o USING (gid)
              JOIN journal j USING (request_id) WHERE a.kind = 'merchant' AND l.account_id <> j.merchant_id
              GROUP BY l.gid, l.account_id) AS got"""),
    /** Coupons used or locked for a user who does not own them or did not request them. */
    WRONG_COUPON("wrongCoupons", Section.DETAILS, """
            SELECT count(*) FROM coupon c JOIN (SELECT DISTINCT gid, request_id FROM orders) o USING (gid)
              JOIN journal j USING (request_id)
              WHERE c.state <> 'UNUSED' AND (c.user_id <> j.user_id OR c.coupon_id IS DISTINCT FROM j.coupon_id)""");

    /** The parts of the report. The details explain the safety counters. */
    public enum Section {
        SAFETY, DETAILS
    }

    private final String field;
    private final Section section;
    private final String sql;

    Check(String field, Section section, String sql) {
        this.field = field;
        this.section = section;
        this.sql = sql;
    }

    /** The name in the report. */
    public String field() {
        return field;
    }

    public Section section() {
        return section;
    }

    String sql() {
        return sql;
    }
}
