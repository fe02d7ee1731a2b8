package io.holdfast.examples.verifier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.components.Sql;
import io.holdfast.examples.coupon.CouponService;
import io.holdfast.examples.journal.JournalWriter;
import io.holdfast.examples.journal.OrderStatus;
import io.holdfast.examples.order.OrderService;
import io.holdfast.examples.participant.OrderTicket;
import io.holdfast.examples.pay.PayService;
import io.holdfast.examples.process.TestDatabase;
import io.holdfast.examples.stock.StockService;
import io.holdfast.examples.tenant.Tenant;
import io.holdfast.fence.Dialect;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each broken promise is put into an otherwise clean run and must move its own figure, by the right amount. */
class VerifierIT {
    private static final long PRICE_CENT = 500;
    private static final long SKU = 1;

    private static String orderUrl = "";
    private static String payUrl = "";
    private static String stockUrl = "";
    private static String couponUrl = "";
    private static Connection orders;
    private static Connection pay;
    private static Connection stock;
    private static Connection coupon;

    @TempDir
    private Path directory;

    @BeforeAll
    static void createTables() throws Exception {
        orderUrl = TestDatabase.create("judge_order");
        payUrl = TestDatabase.create("judge_pay");
        orders = DriverManager.getConnection(orderUrl);
        pay = DriverManager.getConnection(payUrl);
        stockUrl = TestDatabase.create("judge_stock");
        couponUrl = TestDatabase.create("judge_coupon");
        stock = DriverManager.getConnection(stockUrl);
        coupon = DriverManager.getConnection(couponUrl);
        OrderService.create(orders, Dialect.POSTGRESQL);
        PayService.create(pay, Dialect.POSTGRESQL);
        StockService.create(stock, Tenant.NONE);
        CouponService.create(coupon, Tenant.NONE);
    }

    @AfterAll
    static void closeConnections() throws SQLException {
        orders.close();
        pay.close();
        stock.close();
        coupon.close();
    }

    @BeforeEach
    void cleanRun() throws Exception {
        Sql.update(orders, "TRUNCATE orders, effect_log");
        Sql.update(pay, "TRUNCATE account, ledger");
        Sql.update(stock, "TRUNCATE stock.sku, stock.reservation, stock.effect_log");
        Sql.update(coupon, "TRUNCATE coupon.coupon, coupon.effect_log");
        PayService.open(pay, "user-1", "user", 10_000);
        PayService.open(pay, "merchant", "merchant", 0);
        StockService.putOnSale(stock, Tenant.NONE, SKU, "merchant", false, 10);
        CouponService.issue(coupon, Tenant.NONE, "c1", 1, 100);
        confirmedOrder("r1", "g1");
        paid("g1", PRICE_CENT);
        sold("g1", 1);
        tell("r1", OrderStatus.CONFIRMED, "");
        tell("r2", OrderStatus.REJECTED, "insufficient_balance");
    }

    @Test
    void aCleanRunHasNothingToReport() throws Exception {
        Findings findings = verify();

        assertThat(failed(findings, Check.Section.SAFETY)).isEmpty();
        assertThat(findings.violations()).isEmpty();
        assertThat(findings.orders().placed()).isEqualTo(2);
        assertThat(findings.orders().confirmed()).isEqualTo(1);
        assertThat(findings.effects()).isEqualTo(Map.of("order", Map.of("ACTION", 1L), "stock",
                Map.of("ACTION", 1L), "pay", Map.of("ACTION", 1L), "coupon", Map.of()));
        assertThat(findings.orders().rejectedByReason()).containsOnly(Map.entry("insufficient_balance", 1L));
    }

    @Test
    void anOrderThatWasPromisedAndIsNotThereIsLost() throws Exception {
        tell("r3", OrderStatus.CONFIRMED, "");

        assertThat(failed(verify(), Check.Section.SAFETY)).isEqualTo(Map.of(Check.LOST, 1L));
    }

    @Test
    void anOrderThatWasPromisedAndIsCancelledIsLost() throws Exception {
        Sql.update(orders,
                "INSERT INTO orders (order_no, request_id, gid, engine, user_id, sku_id, qty, amount_cent, status)"
                        + " VALUES ('n', 'r3', 'g3', 'saga', 1, 1, 1, 500, 'CANCELLED')");
        tell("r3", OrderStatus.CONFIRMED, "");

        assertThat(failed(verify(), Check.Section.SAFETY)).isEqualTo(Map.of(Check.LOST, 1L));
    }

    @Test
    void twoConfirmedOrdersForOneRequestAreADuplicate() throws Exception {
        confirmedOrder("r1", "g1b");
        paid("g1b", PRICE_CENT);
        sold("g1b", 1);

        assertThat(failed(verify(), Check.Section.SAFETY)).isEqualTo(Map.of(Check.DUPLICATED, 1L));
    }

    @Test
    void anOrderEffectThatTookPlaceTwiceIsADuplicate() throws Exception {
        Sql.update(orders,
                "INSERT INTO effect_log (gid, branch_id, op, engine, order_no) SELECT gid, branch_id, op, engine, order_no"
                        + " FROM effect_log");

        Findings findings = verify();
        assertThat(failed(findings, Check.Section.SAFETY)).isEqualTo(Map.of(Check.DUPLICATED, 1L));
        assertThat(findings.count(Check.DOUBLE_EFFECTS)).isEqualTo(1);
    }

    @Test
    void aPaymentThatWasMadeTwiceIsADuplicateAndIsMispaid() throws Exception {
        paid("g1", PRICE_CENT);

        Findings findings = verify();
        assertThat(failed(findings, Check.Section.SAFETY)).isEqualTo(Map.of(Check.DUPLICATED, 1L));
        assertThat(failed(findings, Check.Section.DETAILS))
                .isEqualTo(Map.of(Check.DOUBLE_EFFECTS, 1L, Check.MISPAID, PRICE_CENT, Check.MISCHARGED, PRICE_CENT));
    }

    @Test
    void aConfirmedOrderOfARejectedRequestIsAPhantom() throws Exception {
        confirmedOrder("r2", "g2");
        paid("g2", PRICE_CENT);
        sold("g2", 1);

        assertThat(failed(verify(), Check.Section.SAFETY)).isEqualTo(Map.of(Check.PHANTOM, 1L));
    }

    @Test
    void aConfirmedOrderThatNobodyPlacedIsAPhantom() throws Exception {
        confirmedOrder("r9", "g9");
        paid("g9", PRICE_CENT);
        sold("g9", 1);

        assertThat(failed(verify(), Check.Section.SAFETY)).isEqualTo(Map.of(Check.PHANTOM, 1L));
    }

    @Test
    void aNegativeBalanceIsOversold() throws Exception {
        tell("r3", OrderStatus.CONFIRMED, "");
        confirmedOrder("r3", "g3", 20_000);
        paid("g3", 20_000);
        sold("g3", 1);

        assertThat(failed(verify(), Check.Section.SAFETY)).isEqualTo(Map.of(Check.OVERSOLD, 1L));
    }

    @Test
    void moneyThatCameFromNowhereIsDrift() throws Exception {
        Sql.update(pay, "UPDATE account SET available_cent = available_cent + 7 WHERE account_id = 'user-1'");

        assertThat(failed(verify(), Check.Section.SAFETY)).isEqualTo(Map.of(Check.MONEY_DRIFT, 7L));
    }

    @Test
    void moneyThatMovedWithoutALedgerRowIsLedgerDrift() throws Exception {
        Sql.update(pay, "UPDATE account SET available_cent = available_cent - 3 WHERE account_id = 'user-1'");
        Sql.update(pay, "UPDATE account SET available_cent = available_cent + 3 WHERE account_id = 'merchant'");

        Findings findings = verify();
        assertThat(failed(findings, Check.Section.SAFETY)).isEmpty();
        assertThat(failed(findings, Check.Section.DETAILS)).isEqualTo(Map.of(Check.LEDGER_DRIFT, 6L));
        assertThat(findings.violations()).containsExactly("ledgerDriftCent=6, allowed: 0");
    }

    @Test
    void frozenMoneyIsLeft() throws Exception {
        Sql.update(pay,
                "UPDATE account SET available_cent = available_cent - 300, frozen_cent = 300 WHERE account_id = 'user-1'");

        assertThat(failed(verify(), Check.Section.SAFETY)).isEqualTo(Map.of(Check.FROZEN_LEFT, 300L));
    }

    @Test
    void aHoldThatWasNeverClosedIsLeftTogetherWithItsMoney() throws Exception {
        Sql.update(pay,
                "UPDATE account SET available_cent = available_cent - 300, frozen_cent = 300 WHERE account_id = 'user-1'");
        Sql.update(pay, "INSERT INTO ledger (gid, branch_id, op, engine, account_id, d_available, d_frozen)"
                + " VALUES ('g2', '03', 'TRY', 'tcc', 'user-1', -300, 300)");

        assertThat(failed(verify(), Check.Section.SAFETY))
                .isEqualTo(Map.of(Check.FROZEN_LEFT, 300L, Check.RESERVATIONS_LEFT, 1L));
    }

    @Test
    void aPendingOrderIsLeft() throws Exception {
        Sql.update(orders,
                "INSERT INTO orders (order_no, request_id, gid, engine, user_id, sku_id, qty, amount_cent, status)"
                        + " VALUES ('n', 'r2', 'g2', 'tcc', 1, 1, 1, 500, 'PENDING')");

        assertThat(failed(verify(), Check.Section.SAFETY)).isEqualTo(Map.of(Check.RESERVATIONS_LEFT, 1L));
    }

    @Test
    void anOrderThatWasNotPaidIsMixed() throws Exception {
        confirmedOrder("r3", "g3");
        sold("g3", 1);
        tell("r3", OrderStatus.CONFIRMED, "");

        assertThat(failed(verify(), Check.Section.SAFETY)).isEqualTo(Map.of(Check.MIXED, 1L));
    }

    @Test
    void aPaymentWithoutAnOrderIsMixed() throws Exception {
        paid("g2", PRICE_CENT);

        assertThat(failed(verify(), Check.Section.SAFETY)).isEqualTo(Map.of(Check.MIXED, 1L));
    }

    @Test
    void anOrderWhoseGoodsWereNotSoldIsMixedAndMisdelivered() throws Exception {
        confirmedOrder("r3", "g3");
        paid("g3", PRICE_CENT);
        tell("r3", OrderStatus.CONFIRMED, "");

        Findings findings = verify();
        assertThat(failed(findings, Check.Section.SAFETY)).isEqualTo(Map.of(Check.MIXED, 1L));
        assertThat(failed(findings, Check.Section.DETAILS)).isEqualTo(Map.of(Check.MISDELIVERED, 1L));
    }

    @Test
    void moreGoodsThanWereOrderedAreMisdelivered() throws Exception {
        sold("g1", 2);

        Findings findings = verify();
        assertThat(failed(findings, Check.Section.DETAILS))
                .isEqualTo(Map.of(Check.DOUBLE_EFFECTS, 1L, Check.MISDELIVERED, 2L));
    }

    @Test
    void moreGoodsThanThereWereAreOversold() throws Exception {
        confirmedOrder("r3", "g3");
        paid("g3", PRICE_CENT);
        sold("g3", 10);
        tell("r3", OrderStatus.CONFIRMED, "");

        assertThat(failed(verify(), Check.Section.SAFETY)).isEqualTo(Map.of(Check.OVERSOLD, 1L));
    }

    @Test
    void goodsThatChangedWithoutALogRowAreStockDrift() throws Exception {
        Sql.update(stock, "UPDATE stock.sku SET available = available - 3");

        Findings findings = verify();
        assertThat(failed(findings, Check.Section.SAFETY)).isEmpty();
        assertThat(failed(findings, Check.Section.DETAILS)).isEqualTo(Map.of(Check.STOCK_DRIFT, 6L));
    }

    @Test
    void goodsThatAreStillHeldAreLeft() throws Exception {
        Sql.update(stock, "UPDATE stock.sku SET available = available - 2, frozen = 2");
        Sql.update(stock,
                "INSERT INTO stock.effect_log (gid, branch_id, op, engine, sku_id, d_available, d_frozen, d_sold)"
                        + " VALUES ('g2', '02', 'TRY', 'tcc', 1, -2, 2, 0)");
        Sql.update(stock, "INSERT INTO stock.reservation (gid, branch_id, order_no, sku_id, qty, state, engine)"
                + " VALUES ('g2', '02', 'r2', 1, 2, 'TRIED', 'tcc')");

        Findings findings = verify();
        assertThat(failed(findings, Check.Section.SAFETY)).isEqualTo(Map.of(Check.RESERVATIONS_LEFT, 1L));
        assertThat(failed(findings, Check.Section.DETAILS)).isEqualTo(Map.of());
    }

    @Test
    void aLockedCouponIsLeft() throws Exception {
        Sql.update(coupon, "UPDATE coupon.coupon SET state = 'LOCKED', gid = 'g2'");

        assertThat(failed(verify(), Check.Section.SAFETY)).isEqualTo(Map.of(Check.RESERVATIONS_LEFT, 1L));
    }

    @Test
    void aCouponThatIsUsedForNoOrderIsMixed() throws Exception {
        Sql.update(coupon, "UPDATE coupon.coupon SET state = 'USED', gid = 'g2'");

        assertThat(failed(verify(), Check.Section.SAFETY)).isEqualTo(Map.of(Check.MIXED, 1L));
    }

    @Test
    void anOrderWhoseCouponIsNotUsedIsMixed() throws Exception {
        confirmedOrder("r3", "g3", PRICE_CENT, "'c1'");
        paid("g3", PRICE_CENT);
        sold("g3", 1);
        tell("r3", OrderStatus.CONFIRMED, "");

        assertThat(failed(verify(), Check.Section.SAFETY)).isEqualTo(Map.of(Check.MIXED, 1L));
    }

    @Test
    void aPaymentThatSomebodyElseMadeIsMischarged() throws Exception {
        PayService.open(pay, "stranger", "user", 10_000);
        confirmedOrder("r3", "g3");
        move("g3", "stranger", -PRICE_CENT);
        move("g3", "merchant", PRICE_CENT);
        sold("g3", 1);
        tell("r3", OrderStatus.CONFIRMED, "");

        Findings findings = verify();
        assertThat(failed(findings, Check.Section.SAFETY)).isEmpty();
        assertThat(failed(findings, Check.Section.DETAILS)).isEqualTo(Map.of(Check.MISCHARGED, 2 * PRICE_CENT));
        assertThat(findings.violations()).containsExactly("mischargedCent=1000, allowed: 0");
    }

    @Test
    void aRefundThatSomebodyElseGotIsMischarged() throws Exception {
        PayService.open(pay, "stranger", "user", 10_000);
        move("g2", "user-1", -PRICE_CENT);
        move("g2", "stranger", PRICE_CENT);

        assertThat(verify().violations()).containsExactly("mischargedCent=1000, allowed: 0");
    }

    @Test
    void anOrderRowThatIsNotWhatTheClientAskedForIsMisordered() throws Exception {
        for (String change : List.of("user_id = 2", "sku_id = 2", "qty = 2", "amount_cent = 501", "coupon_id = 'c1'")) {
            Sql.update(orders,
                    "UPDATE orders SET user_id = 1, sku_id = 1, qty = 1, amount_cent = 500, coupon_id = NULL");
            Sql.update(orders, "UPDATE orders SET " + change);

            assertThat(verify().violations()).as(change).contains("misordered=1, allowed: 0");
        }
    }

    @Test
    void anAmountThatIsWrongEverywhereIsStillNotWhatTheClientAskedFor() throws Exception {
        Sql.update(orders, "UPDATE orders SET amount_cent = amount_cent + 1");
        move("g1", "user-1", -1);
        move("g1", "merchant", 1);
        Sql.update(pay, "TRUNCATE ledger");
        Sql.update(pay, "INSERT INTO ledger (gid, branch_id, op, engine, account_id, d_available, d_frozen) VALUES"
                + " ('g1', '03', 'ACTION', 'saga', 'user-1', -501, 0), ('g1', '03', 'ACTION', 'saga', 'merchant', 501, 0)");

        assertThat(verify().violations()).containsExactly("misordered=1, allowed: 0");
    }

    @Test
    void moneyThatWentToAnotherMerchantIsFound() throws Exception {
        PayService.open(pay, "rival", "merchant", 0);
        confirmedOrder("r3", "g3");
        move("g3", "user-1", -PRICE_CENT);
        move("g3", "rival", PRICE_CENT);
        sold("g3", 1);
        tell("r3", OrderStatus.CONFIRMED, "");

        Findings findings = verify();
        assertThat(failed(findings, Check.Section.SAFETY)).isEmpty();
        assertThat(findings.violations()).containsExactly("wrongMerchantCent=500, allowed: 0");
    }

    @Test
    void aCouponOfSomebodyElseIsFound() throws Exception {
        CouponService.issue(coupon, Tenant.NONE, "c2", 2, 100);
        Sql.update(coupon, "UPDATE coupon.coupon SET state = 'USED', gid = 'g3' WHERE coupon_id = 'c2'");
        confirmedOrder("r3", "g3", PRICE_CENT, "'c2'");
        paid("g3", PRICE_CENT);
        sold("g3", 1);
        try (JournalWriter journal = new JournalWriter(journalFile())) {
            journal.placed(asked("r3", "c2"));
            journal.responded("r3", OrderStatus.CONFIRMED, "");
        }

        Findings findings = verify();
        assertThat(failed(findings, Check.Section.SAFETY)).isEmpty();
        assertThat(findings.violations()).containsExactly("wrongCoupons=1, allowed: 0");
    }

    @Test
    void aCouponThatTheClientDidNotSendIsFound() throws Exception {
        Sql.update(coupon, "UPDATE coupon.coupon SET state = 'USED', gid = 'g1'");
        Sql.update(orders, "UPDATE orders SET coupon_id = 'c1'");

        assertThat(verify().violations()).containsExactly("misordered=1, allowed: 0", "wrongCoupons=1, allowed: 0");
    }

    @Test
    void aJournalThatDoesNotSayWhatWasAskedForIsAnError() throws Exception {
        Files.writeString(journalFile(), "{\"event\":\"PLACED\",\"requestId\":\"r4\",\"status\":\"UNKNOWN\","
                + "\"reason\":\"\",\"atMillis\":1}\n", StandardOpenOption.APPEND);

        assertThatThrownBy(this::verify).isInstanceOf(IOException.class)
                .hasMessageContaining("no order details for request r4");
    }

    @Test
    void aRequestThatNeverLearntItsOutcomeBreaksAPromise() throws Exception {
        tell("r3", OrderStatus.UNKNOWN, "no_answer_to_submit");

        Findings findings = verify();
        assertThat(failed(findings, Check.Section.SAFETY)).isEmpty();
        assertThat(findings.violations()).containsExactly("unknownUnresolved=1, allowed: 0");
    }

    @Test
    void whatTheClientFoundOutLaterCountsAndIsReported() throws Exception {
        tell("r3", OrderStatus.UNKNOWN, "no_answer_to_submit");
        try (JournalWriter journal = new JournalWriter(journalFile())) {
            journal.resolved("r3", OrderStatus.CONFIRMED, "");
        }

        Findings findings = verify();
        assertThat(findings.orders().unknown()).isEqualTo(1);
        assertThat(findings.orders().unknownResolved()).isEqualTo(1);
        assertThat(findings.count(Check.LOST)).isEqualTo(1);
    }

    @Test
    void aDamagedJournalIsAnErrorAndNotAnAcquittal() throws Exception {
        Files.writeString(journalFile(), "{\"event\":\"PLACED\"", StandardOpenOption.APPEND);

        assertThatThrownBy(this::verify).isInstanceOf(IOException.class);
    }

    private static Map<Check, Long> failed(Findings findings, Check.Section section) {
        return findings.counts().entrySet().stream().filter(entry -> entry.getKey().section() == section)
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    private Findings verify() throws IOException, SQLException {
        return Verifier.verify(new Evidence(orderUrl, payUrl, stockUrl, couponUrl, null, journalFile()), 0);
    }

    private static OrderTicket asked(String requestId, @Nullable String couponId) {
        return new OrderTicket(requestId, 1, "merchant", SKU, 1, PRICE_CENT, couponId);
    }

    private Path journalFile() {
        return directory.resolve("journal.jsonl");
    }

    private void tell(String requestId, OrderStatus status, String reason) throws IOException {
        try (JournalWriter journal = new JournalWriter(journalFile())) {
            journal.placed(asked(requestId, null));
            journal.responded(requestId, status, reason);
        }
    }

    private static void confirmedOrder(String requestId, String gid) throws SQLException {
        confirmedOrder(requestId, gid, PRICE_CENT);
    }

    private static void confirmedOrder(String requestId, String gid, long amountCent) throws SQLException {
        confirmedOrder(requestId, gid, amountCent, "NULL");
    }

    /** @param couponId as SQL */
    private static void confirmedOrder(String requestId, String gid, long amountCent, String couponId)
            throws SQLException {
        Sql.update(orders,
                "INSERT INTO orders (order_no, request_id, gid, engine, user_id, sku_id, qty, amount_cent, coupon_id,"
                        + " status) VALUES ('no-" + gid + "', '" + requestId + "', '" + gid + "', 'saga', 1, 1, 1, "
                        + amountCent
                        + ", " + couponId + ", 'CONFIRMED')");
        Sql.update(orders, "INSERT INTO effect_log (gid, branch_id, op, engine, order_no) VALUES ('" + gid
                + "', '01', 'ACTION', 'saga', 'no-" + gid + "')");
    }

    private static void sold(String gid, int qty) throws SQLException {
        Sql.update(stock, "UPDATE stock.sku SET available = available - " + qty + ", sold = sold + " + qty);
        Sql.update(stock,
                "INSERT INTO stock.effect_log (gid, branch_id, op, engine, sku_id, d_available, d_frozen, d_sold)"
                        + " VALUES ('" + gid + "', '02', 'ACTION', 'saga', 1, " + -qty + ", 0, " + qty + ")");
    }

    private static void paid(String gid, long amountCent) throws SQLException {
        move(gid, "user-1", -amountCent);
        move(gid, "merchant", amountCent);
    }

    private static void move(String gid, String account, long cent) throws SQLException {
        Sql.update(pay,
                "UPDATE account SET available_cent = available_cent + " + cent + " WHERE account_id = '" + account
                        + "'");
        Sql.update(pay,
                "INSERT INTO ledger (gid, branch_id, op, engine, account_id, d_available, d_frozen) VALUES ('" + gid
                        + "', '03', 'ACTION', 'saga', '" + account + "', " + cent + ", 0)");
    }
}
