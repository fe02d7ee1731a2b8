package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.spring.TransactionalCallerTest.Shop;
import javax.sql.DataSource;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.jdbc.core.JdbcTemplate;

/** At REPEATABLE READ, a Try must not read the snapshot of its caller under a lock. */
class CallerSnapshotTest {

    private static volatile String statements = "";

    static class Querying extends Banks.Bank {
        Querying(DataSource db) {
            super(db);
        }

        @Override
        public void hold(int amount) {
            statements.lines().forEach(new JdbcTemplate(db)::execute);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            select (select sum(share) from (select 1 as share)) from account for update |                                            | true
            select ( /* all */ select sum(held) from account) from account for update   |                                            | true
            select free from account for update                                         | /* locked FOR UPDATE */ select held from account | true
            select free from account for update                                         | select held from account for update        | false
            update account set held = 1                                                 | select extract(year from now())            | false
            """)
    void aPlainReadIsRefused(String first, String second, boolean isRefused) {
        statements = second == null ? first : first + "\n" + second;
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setDataSource(Banks.database());
            pool.setTransactionIsolation("TRANSACTION_REPEATABLE_READ");
            Banks.on(pool, Shop.class, Querying.class).run(context -> {
                Throwable failure = catchThrowable(
                        () -> context.getBean(Shop.class).order(() -> context.getBean(Banks.Money.class).hold(1)));

                assertThat(String.valueOf(failure)).contains(isRefused ? "older snapshot" : "null");
            });
        }
    }
}
