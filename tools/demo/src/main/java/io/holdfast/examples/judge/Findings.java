package io.holdfast.examples.judge;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The findings of the judge.
 *
 * @param orders  the outcomes that the clients saw
 * @param safety  every figure must be 0
 * @param details further figures that must be 0, and explain those of {@code safety}
 * @param effects by service and operation: in how many branches the operation took effect. An operation that never took effect was not
 *                tested
 */
public record Findings(Orders orders, Safety safety, Details details, Map<String, Map<String, Long>> effects) {
    /**
     * The outcomes that the clients saw.
     *
     * @param placed           number of requests
     * @param confirmed        number of confirmed requests in the end
     * @param rejectedByReason number of rejected requests in the end, by reason
     * @param unknown          number of requests without an outcome at first
     * @param unknownResolved  number of these whose outcome was found out later
     */
    public record Orders(long placed, long confirmed, Map<String, Long> rejectedByReason, long unknown,
            long unknownResolved) {

        Orders plus(Orders other) {
            return new Orders(placed + other.placed, confirmed + other.confirmed,
                    sum(rejectedByReason, other.rejectedByReason), unknown + other.unknown,
                    unknownResolved + other.unknownResolved);
        }
    }

    /**
     * The promises of the product: for each, the number of violations.
     *
     * @param lost             the client saw a confirmation, but there is no confirmed order
     * @param duplicated       one request with two confirmed orders, or an operation of a branch that took effect twice
     * @param phantom          there is a confirmed order, but the client saw a rejection or no outcome, or never sent the request
     * @param oversold         goods of which more are sold or reserved than existed, and negative quantities and balances
     * @param moneyDriftCent   by how much the sum of all balances has changed
     * @param frozenLeftCent   money still frozen (negative amounts count as well)
     * @param reservationsLeft pending orders, open holds on money and goods, and locked coupons
     * @param mixedDecisions   transactions that are only partly in effect: order, payment, goods, coupon
     */
    public record Safety(long lost, long duplicated, long phantom, long oversold, long moneyDriftCent,
            long frozenLeftCent, long reservationsLeft, long mixedDecisions) {

        Safety plus(Safety other) {
            return new Safety(lost + other.lost, duplicated + other.duplicated, phantom + other.phantom,
                    oversold + other.oversold, moneyDriftCent + other.moneyDriftCent,
                    frozenLeftCent + other.frozenLeftCent, reservationsLeft + other.reservationsLeft,
                    mixedDecisions + other.mixedDecisions);
        }
    }

    /**
     * Detailed figures.
     *
     * @param doubleEffects     operations of a branch that took effect more than once; part of {@code duplicated}
     * @param mispaidCent       difference between the income of merchants and the price of confirmed orders
     * @param mischargedCent    difference between the payments of each buyer and the price of their confirmed orders
     * @param ledgerDriftCent   difference between balances and ledger
     * @param misdelivered      difference in pieces between sold goods and confirmed orders
     * @param stockDrift        difference in pieces between quantities, their log and the initial stock
     * @param misordered        orders whose buyer, item, quantity, coupon or amount differs from the client's request
     * @param wrongMerchantCent income of merchants from orders of another merchant
     * @param wrongCoupons      coupons used for a user who does not own them or did not request them
     */
    public record Details(long doubleEffects, long mispaidCent, long mischargedCent, long ledgerDriftCent,
            long misdelivered, long stockDrift, long misordered, long wrongMerchantCent, long wrongCoupons) {

        Details plus(Details other) {
            return new Details(doubleEffects + other.doubleEffects, mispaidCent + other.mispaidCent,
                    mischargedCent + other.mischargedCent, ledgerDriftCent + other.ledgerDriftCent,
                    misdelivered + other.misdelivered, stockDrift + other.stockDrift, misordered + other.misordered,
                    wrongMerchantCent + other.wrongMerchantCent, wrongCoupons + other.wrongCoupons);
        }
    }

    /** Every broken promise in words; empty if there is none. */
    public List<String> brokenPromises() {
        Map<String, Long> figures = new LinkedHashMap<>();
        figures.put("lost", safety.lost);
        figures.put("duplicated", safety.duplicated);
        figures.put("phantom", safety.phantom);
        figures.put("oversold", safety.oversold);
        figures.put("moneyDriftCent", safety.moneyDriftCent);
        figures.put("frozenLeftCent", safety.frozenLeftCent);
        figures.put("reservationsLeft", safety.reservationsLeft);
        figures.put("mixedDecisions", safety.mixedDecisions);
        figures.put("doubleEffects", details.doubleEffects);
        figures.put("mispaidCent", details.mispaidCent);
        figures.put("mischargedCent", details.mischargedCent);
        figures.put("ledgerDriftCent", details.ledgerDriftCent);
        figures.put("misdelivered", details.misdelivered);
        figures.put("stockDrift", details.stockDrift);
        figures.put("misordered", details.misordered);
        figures.put("wrongMerchantCent", details.wrongMerchantCent);
        figures.put("wrongCoupons", details.wrongCoupons);
        figures.put("unknownUnresolved", orders.unknown - orders.unknownResolved);
        List<String> broken = new ArrayList<>();
        figures.forEach((name, value) -> {
            if (value != 0) {
                broken.add(name + "=" + value + ", allowed: 0");
            }
        });
        return broken;
    }

    Findings plus(Findings other) {
        Map<String, Map<String, Long>> allEffects = new LinkedHashMap<>(effects);
        other.effects.forEach((service, counts) -> allEffects.merge(service, counts, Findings::sum));
        return new Findings(orders.plus(other.orders), safety.plus(other.safety), details.plus(other.details),
                allEffects);
    }

    private static Map<String, Long> sum(Map<String, Long> first, Map<String, Long> second) {
        Map<String, Long> sum = new TreeMap<>(first);
        second.forEach((name, count) -> sum.merge(name, count, Long::sum));
        return sum;
    }
}
