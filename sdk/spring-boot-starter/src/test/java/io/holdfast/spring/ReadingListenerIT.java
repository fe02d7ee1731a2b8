package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.Outcome;
import io.holdfast.client.internal.ClientRuntime;
import io.holdfast.spring.TransactionalCallerTest.Shop;
import io.holdfast.testkit.component.MariaDbServer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.event.TransactionalEventListener;

/** On MariaDB, a plain query opens a transaction, on which a Saga must not depend. */
class ReadingListenerIT {
    record Placed(ApplicationContext context, CompletableFuture<Outcome<?>> inListener) {}

    static class Mailing {
        @TransactionalEventListener
        public void on(Placed event) {
            ClientRuntime client = event.context().getBean(ClientRuntime.class);
            new JdbcTemplate(event.context().getBean(DataSource.class)).queryForList("select id from orders");
            String gid = client.saga().then(event.context().getBean(MessagesTest.Mail.class)::send, "placed").start();
            event.inListener().complete(client.outcome(gid, Duration.ofSeconds(30)));
        }
    }

    @Test
    void itsSagaRunsBeforeTheListenerReturns() throws Exception {
        MariaDbServer.require();
        try (MariaDbServer server = MariaDbServer.start()) {
            new JdbcTemplate(new DriverManagerDataSource(server.url("mysql"))).execute("create database shop");
            DataSource database = new DriverManagerDataSource(server.url("shop"));
            new JdbcTemplate(database).execute("create table orders (id int)");

            Banks.on(database, Shop.class, Mailing.class, MessagesTest.Post.class)
                    .withPropertyValues("holdfast.fence.create=always").run(context -> {
                        Placed event = new Placed(context, new CompletableFuture<>());
                        context.getBean(Shop.class).local(() -> context.publishEvent(event));

                        assertThat(event.inListener())
                                .isCompletedWithValueMatching(Outcome.Confirmed.class::isInstance);
                    });
        }
    }
}
