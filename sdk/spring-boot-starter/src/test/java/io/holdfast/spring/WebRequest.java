package io.holdfast.spring;

import io.holdfast.client.Holdfast;
import io.holdfast.client.Outcome;
import io.holdfast.spring.internal.instrumentation.EntityChecks;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** A request with open-in-view, in an application with JPA. */
final class WebRequest {

    private final DataSource db = Databases.fresh();
    private final EntityManagerFactory factory;
    private final JpaTransactionManager manager;
    final JdbcTemplate jdbc = new JdbcTemplate(db);
    final EntityManager entities;

    WebRequest(Class<?>... types) {
        LocalContainerEntityManagerFactoryBean jpa = new LocalContainerEntityManagerFactoryBean();
        jpa.setDataSource(db);
        jpa.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
        jpa.setManagedTypes(PersistenceManagedTypes.of(Stream.of(types).map(Class::getName).toArray(String[]::new)));
        jpa.setJpaPropertyMap(
                Map.of("hibernate.hbm2ddl.auto", "create", "jakarta.persistence.validation.mode", "none"));
        jpa.afterPropertiesSet();
        new EntityChecks(check -> true).postProcessAfterInitialization(jpa, "entities");
        factory = Objects.requireNonNull(jpa.getObject());
        manager = new JpaTransactionManager(factory);
        entities = SharedEntityManagerCreator.createSharedEntityManager(factory);
    }

    void persist(Object... rows) {
        new TransactionTemplate(manager).executeWithoutResult(status -> Stream.of(rows).forEach(entities::persist));
    }

    /** Saves the changes of the request. */
    void commit() {
        persist();
    }

    void run(Consumer<Holdfast> handler) {
        Applications.with(HoldfastAutoConfiguration.class).withPropertyValues("holdfast.server=embedded")
                .withBean(DataSource.class, () -> db).withBean(PlatformTransactionManager.class, () -> manager)
                .withBean(Tickets.class).run(context -> {
                    try (EntityManager session = factory.createEntityManager()) {
                        TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(session));
                        handler.accept(context.getBean(Holdfast.class));
                    } finally {
                        TransactionSynchronizationManager.unbindResource(factory);
                    }
                });
    }

    static Outcome<?> order(Holdfast holdfast, Runnable body) {
        return holdfast.tcc().run(() -> {
            body.run();
            holdfast.branch(Ticket.class).hold("A1");
        });
    }
}
