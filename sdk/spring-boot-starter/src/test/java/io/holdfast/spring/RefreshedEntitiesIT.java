package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.spring.TransactionalCallerTest.Shop;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Lob;
import java.time.OffsetDateTime;
import java.util.List;
import javax.sql.DataSource;
import org.hibernate.annotations.DynamicUpdate;
import org.hibernate.annotations.OptimisticLockType;
import org.hibernate.annotations.OptimisticLocking;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.autoconfigure.transaction.TransactionAutoConfiguration;
import org.springframework.jdbc.core.JdbcTemplate;

/** The refresh of an open session loses no later write, and releases no optimistic lock. */
class RefreshedEntitiesIT extends JpaApplication {

    @Entity(name = "Lease")
    @DynamicUpdate
    static class Lease {
        @Id
        public long id = 1;
        @Lob
        public String text = "terms";
        public OffsetDateTime signed = OffsetDateTime.parse("2026-01-01T00:30+05:00");
        public int points = 100;
    }

    @Entity(name = "GiftCard")
    @DynamicUpdate
    @OptimisticLocking(type = OptimisticLockType.DIRTY)
    static class GiftCard {
        @Id
        public long id = 1;
        public int points = 100;
    }

    @Test
    void laterWritesAreSavedOrRefused() throws Exception {
        try (EmbeddedPostgres postgres = EmbeddedPostgres.start()) {
            DataSource database = postgres.getPostgresDatabase();
            JdbcTemplate other = new JdbcTemplate(database);
            other.execute("create table account as select 100 as free, 0 as held, 0 as spent");
            applicationOn(database, Lease.class, GiftCard.class)
                    .withConfiguration(
                            AutoConfigurations.of(AopAutoConfiguration.class, TransactionAutoConfiguration.class))
                    .withPropertyValues("holdfast.wait=30s", "holdfast.fence.create=always").withBean(Banks.Bank.class)
                    .withBean(Shop.class).run(context -> HallApplication.inView(context, () -> {
                        Shop shop = context.getBean(Shop.class);
                        TransactionalCallerTest.Code order = () -> shop
                                .global(() -> context.getBean(Banks.Money.class).hold(1));
                        Lease lease = new Lease();
                        shop.local(() -> List.of(lease, new GiftCard()).forEach(entities(context)::persist));

                        other.update("update Lease set points = 150");
                        order.run();
                        shop.local(() -> lease.points -= 30);
                        assertThat(other.queryForList("select points from Lease", Integer.class))
                                .containsExactly(120);
                        assertThat(lease.signed.getYear()).isEqualTo(2026);

                        other.update("alter table GiftCard rename to unreadable");
                        order.run();
                        other.update("alter table unreadable rename to GiftCard");
                        shop.local(() -> lease.points -= 30);
                        assertThat(other.queryForList("select points from Lease", Integer.class))
                                .as("after a failed refresh").containsExactly(90);

                        other.update("update Lease set points = 500");
                        order.run();
                        assertThatThrownBy(() -> shop.local(() -> lease.points = 90))
                                .hasStackTraceContaining("restore its earlier value");

                        GiftCard card = entities(context).find(GiftCard.class, 1L);
                        other.update("update GiftCard set points = 70");
                        order.run();
                        assertThatThrownBy(() -> shop.local(() -> card.points = 70))
                                .hasStackTraceContaining("OptimisticLock");
                    }));
        }
    }
}
