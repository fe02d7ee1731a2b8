package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.spring.TransactionalCallerTest.Gateway;
import io.holdfast.spring.TransactionalCallerTest.Shop;
import io.holdfast.spring.UnversionedEntitiesTest.Crate;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.autoconfigure.transaction.TransactionAutoConfiguration;
import org.springframework.jdbc.core.JdbcTemplate;

/** A local Try that writes through a stored function is treated as one that runs an update. */
class FunctionsInTrysIT extends JpaApplication {

    static class Taking implements Banks.Money {
        private final JdbcTemplate jdbc;

        Taking(DataSource database) {
            jdbc = new JdbcTemplate(database);
        }

        @Override
        public void hold(int amount) {
            jdbc.queryForObject("select take(?)", Integer.class, amount);
        }

        @Override
        public void take(int amount) {
            jdbc.update("update Crate set sold = sold + ?", amount);
        }

        @Override
        public void release(int amount) {
            jdbc.update("update Crate set free = free + ?", amount);
        }
    }

    static class External implements Gateway {
        private final JdbcTemplate jdbc;

        External(DataSource database) {
            jdbc = new JdbcTemplate(database);
        }

        @Override
        public void authorize(int amount) {
            jdbc.queryForObject("select take(?)", Integer.class, amount);
        }

        @Override
        public void capture(int amount) {
            // The test ends with the Try.
        }

        @Override
        public void release(int amount) {
            // The test ends with the Try.
        }
    }

    @Test
    void theWriteIsNeitherErasedNorHiddenInTheCallersTransaction() throws Exception {
        try (EmbeddedPostgres postgres = EmbeddedPostgres.start()) {
            JdbcTemplate other = new JdbcTemplate(postgres.getPostgresDatabase());
            applicationOn(postgres.getPostgresDatabase(), Crate.class)
                    .withConfiguration(
                            AutoConfigurations.of(AopAutoConfiguration.class, TransactionAutoConfiguration.class))
                    .withPropertyValues("holdfast.fence.create=always", "holdfast.branches.gateway.fence=intent")
                    .withBean(Taking.class).withBean(External.class).withBean(Shop.class).run(context -> {
                        other.execute("insert into Crate (id, free, sold, note) values (1, 100, 0, '')");
                        other.execute("create function take(int) returns int language sql as"
                                + " $$update Crate set free = free - $1 returning free$$");
                        Shop shop = context.getBean(Shop.class);

                        assertThatThrownBy(() -> shop.order(() -> {
                            Crate crate = entities(context).find(Crate.class, 1L);
                            context.getBean(Banks.Money.class).hold(30);
                            crate.note = "ordered";
                        })).hasStackTraceContaining("free has changed since");
                        assertThatThrownBy(() -> shop.order(() -> context.getBean(Gateway.class).authorize(30)))
                                .hasStackTraceContaining("outside the caller's transaction");

                        assertThat(other.queryForMap("select free, sold, note from Crate").values())
                                .containsExactly(100, 0, "");
                    });
        }
    }
}
