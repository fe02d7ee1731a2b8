package io.holdfast.router.internal.journal;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DialectTest {

    /** Only MariaDB returns rows from an insert, and only its own driver reads them. */
    @ParameterizedTest
    @CsvSource({"PostgreSQL, PostgreSQL JDBC Driver, POSTGRESQL", "MariaDB, MariaDB Connector/J, MARIADB",
            "MySQL, MariaDB Connector/J, MYSQL", "MariaDB, MySQL Connector/J, MYSQL",
            "MySQL, MySQL Connector/J, MYSQL"})
    void followsServerAndDriver(String product, String driver, Dialect dialect) throws SQLException {
        DatabaseMetaData data = proxy(DatabaseMetaData.class, null, product, driver);
        assertThat(Dialect.of(proxy(Connection.class, data, product, driver))).isEqualTo(dialect);
    }

    private static <T> T proxy(Class<T> type, @Nullable DatabaseMetaData data, String product, String driver) {
        return type.cast(Proxy.newProxyInstance(DialectTest.class.getClassLoader(), new Class<?>[]{type},
                (same, method, arguments) -> switch (method.getName()) {
                    case "getMetaData" -> data;
                    case "getDatabaseProductName" -> product;
                    default -> driver;
                }));
    }
}
