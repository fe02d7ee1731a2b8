package io.holdfast.fence;

import static io.holdfast.api.Operation.TRY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FenceSettingsTest {

    /** A data source, connection or metadata of which only one method gives an answer. */
    private static <T> T answering(Class<T> type, String name, Object answer) {
        return type.cast(Proxy.newProxyInstance(FenceSettingsTest.class.getClassLoader(), new Class<?>[]{type},
                (proxy, method, arguments) -> method.getName().equals(name)
                        ? answer
                        : method.getReturnType() == boolean.class ? false : null));
    }

    private static DataSource database(String product) {
        return answering(DataSource.class, "getConnection", answering(Connection.class, "getMetaData",
                answering(DatabaseMetaData.class, "getDatabaseProductName", product)));
    }

    @ParameterizedTest
    @CsvSource({"PostgreSQL,POSTGRESQL", "MariaDB,MARIADB", "MySQL,MARIADB", "H2,H2"})
    void theDialectIsThatOfTheDatabase(String product, Dialect dialect) throws SQLException {
        assertThat(Dialect.of(database(product))).isEqualTo(dialect);
    }

    @Test
    void anotherDatabaseIsRefusedWithThoseThatAreAllowed() {
        assertThatThrownBy(() -> Fence.local(database("Oracle")).id()).isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("Oracle").hasMessageContaining("allowed: PostgreSQL, MariaDB, MySQL");
    }

    @Test
    void settingsOutsideTheirBoundsAreRefused() {
        FenceSettings defaults = FenceSettings.defaults();
        assertThatThrownBy(() -> defaults.withTable("fence; drop table x")).hasMessageContaining("allowed: [a-z_]");
        assertThatThrownBy(() -> defaults.withBarrierTable("")).hasMessageContaining("allowed: [a-z_]");
        assertThatThrownBy(() -> defaults.withKeep(Duration.ofMinutes(59))).hasMessageContaining("allowed: PT1H");
        assertThatThrownBy(() -> new Delivery(new BranchCall("g", "01", TRY), Duration.ZERO))
                .hasMessageContaining("allowed: a positive duration");
    }

    @Test
    void withoutAFenceEveryDeliveryReachesTheMethod() throws Exception {
        Delivery delivery = new Delivery(new BranchCall("g", "01", TRY), Duration.ofSeconds(1));
        for (String value : List.of("first", "second")) {
            assertThat(Fence.none().pass(delivery, () -> value)).isEqualTo(new Passage(FenceResult.RAN, value));
        }
        assertThat(Fence.none().id()).isEmpty();
        assertThat(Fence.none().clean()).isZero();
    }
}
