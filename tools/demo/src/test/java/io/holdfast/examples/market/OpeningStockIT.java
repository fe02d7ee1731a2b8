package io.holdfast.examples.market;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.examples.participant.MallService;
import io.holdfast.examples.process.TestDatabase;
import io.holdfast.examples.tenant.SqlUsers;
import io.holdfast.examples.tenant.Tenant;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("extended")
class OpeningStockIT {

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void enlargedShopHasTheStockAndCouponsOfTheLargerRun(int tenants) throws Exception {
        Market small = new Market(7, 600, Market.DEFAULT_KINDS, tenants);
        Market large = new Market(7, 1_800, Market.DEFAULT_KINDS, tenants);
        String stockUrl = TestDatabase.create("enlarged_stock_" + tenants);
        String couponUrl = TestDatabase.create("enlarged_coupon_" + tenants);
        Map<MallService, String> urls = Map.of(MallService.STOCK, stockUrl, MallService.COUPON, couponUrl);
        try (Connection stock = DriverManager.getConnection(stockUrl);
                Connection coupon = DriverManager.getConnection(couponUrl)) {
            if (tenants == 0) {
                Provisioning.withoutTenants(urls, small);
            } else {
                SqlUsers.createForPools(stock);
                Provisioning.addTenants(urls, small, small.tenants());
            }
            OpeningStock.enlarge(small, large, stock, coupon);
        }

        for (Tenant tenant : large.tenants()) {
            assertThat(column(stockUrl, "SELECT available FROM " + tenant.schemaOr("stock")
                    + ".sku WHERE hot AND available = initial_qty")).hasSize(Catalogue.HOT_SKUS)
                    .containsOnly(Long.toString(large.catalogue().initialQty(1)));
            assertThat(column(couponUrl, "SELECT coupon_id FROM " + tenant.schemaOr("coupon") + ".coupon"))
                    .containsExactlyInAnyOrderElementsOf(large.couponOwners(tenant).keySet());
        }
    }

    private static List<String> column(String url, String query) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(query)) {
            List<String> values = new ArrayList<>();
            while (rows.next()) {
                values.add(rows.getString(1));
            }
            return values;
        }
    }
}
