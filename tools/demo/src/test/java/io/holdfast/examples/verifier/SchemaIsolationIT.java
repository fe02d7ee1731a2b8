package io.holdfast.examples.verifier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.components.WorkDirectory;
import io.holdfast.examples.market.Market;
import io.holdfast.examples.market.Provisioning;
import io.holdfast.examples.participant.MallService;
import io.holdfast.examples.process.EmbeddedDatabase;
import io.holdfast.examples.tenant.SqlUsers;
import io.holdfast.examples.tenant.Tenant;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("nightly")
class SchemaIsolationIT {

    @Test
    void verifierFindsMisplacedRowsAndGrantsAndErrorsThatCancelOut() throws Exception {
        try (WorkDirectory directory = WorkDirectory.create();
                EmbeddedDatabase postgres = EmbeddedDatabase.start(directory)) {
            Evidence evidence = new Evidence(postgres.url("mall_order"), postgres.url("mall_pay"),
                    postgres.url("mall_stock"),
                    postgres.url("mall_coupon"), null, Files.createFile(directory.resolve("journal.jsonl")));
            Map<MallService, String> urls = new EnumMap<>(MallService.class);
            for (MallService service : MallService.values()) {
                postgres.createDatabase("mall_" + service.wireName());
                urls.put(service, evidence.url(service));
            }
            try (Connection connection = DriverManager.getConnection(evidence.orderUrl())) {
                SqlUsers.createForPools(connection);
            }
            Provisioning.addTenants(urls, new Market(1, 2, Market.DEFAULT_KINDS, 2), Tenant.first(2));
            assertThat(SchemaIsolation.measure(evidence, Tenant.first(2)).failures(2)).isEmpty();
            for (String user : List.of("brand_1", SqlUsers.POOL)) {
                assertThatThrownBy(() -> execute(SqlUsers.login(evidence.orderUrl(), user), "TABLE brand_2.orders"))
                        .hasMessageContaining("permission denied");
            }

            execute(evidence.orderUrl(), """
                    GRANT USAGE ON SCHEMA brand_2 TO brand_1;
                    INSERT INTO brand_1.effect_log (gid, branch_id, op, engine, order_no)
                    VALUES ('brand-12:mall-1', '01', 'TRY', 'tcc', 'n')""");
            execute(evidence.payUrl(), """
                    UPDATE brand_1.account SET available_cent = available_cent + 5 WHERE account_id = 'user-1';
                    UPDATE brand_2.account SET available_cent = available_cent - 5 WHERE account_id = 'user-1'""");

            assertThat(SchemaIsolation.measure(evidence, Tenant.first(3)).failures(3))
                    .containsExactly("schemas=2, expected: 3", "foreignRows=1, allowed: 0",
                            "foreignGrants=1, allowed: 0");
            assertThat(Verifier.verify(evidence, 2).count(Check.MONEY_DRIFT)).isEqualTo(10);
        }
    }

    private static void execute(String url, String sql) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }
}
