package io.holdfast.tests.sdk;

import io.holdfast.api.Action;
import io.holdfast.api.Branch;
import io.holdfast.api.Compensate;
import io.holdfast.client.Holdfast;
import io.holdfast.client.Messages;
import io.holdfast.tests.sdk.TracedServices.Mail;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.orm.jpa.HibernateJpaAutoConfiguration;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.event.TransactionalEventListener;

/** A Spring Boot application of {@link SharedCoordinatorIT} that sends mail from an after-commit listener. */
@EnableAutoConfiguration(exclude = HibernateJpaAutoConfiguration.class)
@EnableTransactionManagement
@Import({ListeningShop.Receipts.class, ListeningShop.Cashier.class})
class ListeningShop {

    /** The gids of the messages. */
    static final Set<String> SENT = ConcurrentHashMap.newKeySet();

    record Ordered(int mails) {}

    @Branch("till")
    public interface Till {
        @Action
        void charge(Ordered order);

        @Compensate
        void refund(Ordered order);
    }

    record Cashier(ApplicationEventPublisher events) implements Till {
        @Override
        public void charge(Ordered order) {
            events.publishEvent(order);
        }

        @Override
        public void refund(Ordered order) {
            throw new AssertionError("compensated " + order);
        }
    }

    record Receipts(Holdfast holdfast, Messages messages) {
        @TransactionalEventListener
        void on(Ordered order) {
            for (int i = 0; i < order.mails(); i++) {
                var receipt = messages.then(holdfast.branch(Mail.class)::send, "receipt");
                // The exemption must not depend on a free label.
                for (int label = 0; label < 16; label++) {
                    receipt = receipt.label("label" + label, "value");
                }
                SENT.add(receipt.send());
            }
        }
    }

    @Bean
    DataSource database() {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
        return database;
    }

    @Bean
    DataSourceTransactionManager transactionManager(DataSource database) {
        return new DataSourceTransactionManager(database);
    }

    static ConfigurableApplicationContext start(Class<?> configuration, String... arguments) {
        // The client would reject the holdfast.* properties of the test run.
        StandardEnvironment environment = new StandardEnvironment();
        environment.getPropertySources().remove(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME);
        environment.getPropertySources().remove(StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME);
        SpringApplication application = new SpringApplication(configuration);
        application.setEnvironment(environment);
        application.setWebApplicationType(WebApplicationType.NONE);
        return application.run(arguments);
    }
}
