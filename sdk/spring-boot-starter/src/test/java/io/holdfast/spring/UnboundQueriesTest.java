package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.Holdfast;
import jakarta.persistence.EntityManagerFactory;
import org.hibernate.SessionFactory;
import org.hibernate.StatelessSession;
import org.junit.jupiter.api.Test;

/** The checks of a query outside a database transaction do not wait for a second connection. */
class UnboundQueriesTest extends JpaApplication {
    @Test
    void aPoolOfOneIsSufficient() {
        checksWrites = true;
        pool.setMaximumPoolSize(1);
        application(Voucher.class).run(context -> context.getBean(Holdfast.class).tcc().run(() -> {
            assertThat(entities(context).createQuery("from Voucher").getResultList()).isEmpty();
            try (StatelessSession session = context.getBean(EntityManagerFactory.class).unwrap(SessionFactory.class)
                    .openStatelessSession()) {
                assertThat(session.get(Voucher.class, 1L)).isNull();
            }
        }).get());
    }
}
