package io.holdfast.examples.market;

import io.holdfast.examples.coupon.CouponService;
import io.holdfast.examples.participant.OrderTicket;
import io.holdfast.examples.pay.PayService;
import io.holdfast.examples.stock.RedisStock;
import io.holdfast.examples.stock.StockService;
import io.holdfast.examples.tenant.Tenant;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;

/** The initial contents of the services' databases. */
public final class OpeningStock {
    private static final long RICH_CENT = 1_000_000_000L;
    private static final long POOR_CENT = 10_000;

    private OpeningStock() {
    }

    /** Opens all accounts. */
    public static void openAccounts(Market market, Tenant tenant, Connection pay) throws SQLException {
        pay.setAutoCommit(false);
        for (int i = 1; i <= Market.RICH_USERS; i++) {
            PayService.open(pay, OrderTicket.account(i), "user", RICH_CENT);
        }
        for (int i = 0; i < Market.POOR_USERS; i++) {
            PayService.open(pay, OrderTicket.account(Market.FIRST_POOR + i), "user", POOR_CENT);
        }
        for (int i = 0; i < Market.UNFUNDED_ORDERS; i++) {
            if (market.tenant(i).equals(tenant)) {
                PayService.open(pay, OrderTicket.account(Market.unfundedUser(i)), "user", 0);
            }
        }
        for (int i = 0; i < Catalogue.MERCHANTS; i++) {
            PayService.open(pay, market.catalogue().merchant(i), "merchant", 0);
        }
        pay.commit();
    }

    /** Puts all goods on sale. */
    public static void putOnSale(Market market, Tenant tenant, Connection stock) throws SQLException {
        Catalogue catalogue = market.catalogue();
        stock.setAutoCommit(false);
        for (long skuId : catalogue.skus().toArray()) {
            StockService.putOnSale(stock, tenant, skuId, catalogue.merchant(skuId), catalogue.isHot(skuId),
                    catalogue.initialQty(skuId));
        }
        stock.commit();
    }

    /** Adds the hot goods to Redis, from where they are sold. */
    public static void putHotOnSale(Market market, RedisStock redis) {
        Catalogue catalogue = market.catalogue();
        catalogue.skus().filter(catalogue::isHot)
                .forEach(skuId -> redis.putOnSale(skuId, catalogue.initialQty(skuId)));
    }

    /** Issues all coupons. */
    public static void issueCoupons(Market market, Tenant tenant, Connection coupon) throws SQLException {
        issue(market, tenant, market.couponOwners(tenant), coupon);
    }

    /** Adds the hot items and coupons that a run with more orders needs. The warm-up uses neither, so it may have run. */
    public static void enlarge(Market provisioned, Market larger, Connection stock, Connection coupon)
            throws SQLException {
        Catalogue catalogue = larger.catalogue();
        for (Tenant tenant : larger.tenants()) {
            for (long skuId : catalogue.skus().filter(catalogue::isHot).toArray()) {
                StockService.restock(stock, tenant, skuId, catalogue.initialQty(skuId));
            }
            Map<String, Long> owners = larger.couponOwners(tenant);
            owners.keySet().removeAll(provisioned.couponOwners(tenant).keySet());
            issue(larger, tenant, owners, coupon);
        }
    }

    private static void issue(Market market, Tenant tenant, Map<String, Long> owners, Connection coupon)
            throws SQLException {
        coupon.setAutoCommit(false);
        for (Map.Entry<String, Long> owned : owners.entrySet()) {
            CouponService.issue(coupon, tenant, owned.getKey(), owned.getValue(),
                    market.catalogue().faceCent(owned.getKey()));
        }
        coupon.commit();
    }
}
