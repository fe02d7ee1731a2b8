package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.api.CancelledException;
import io.holdfast.api.Operation;
import io.holdfast.client.Messages;
import io.holdfast.spring.TransactionalCallerTest.Shop;
import io.holdfast.test.HoldfastTest;
import io.holdfast.test.TestCoordinator;
import io.holdfast.testkit.component.MariaDbServer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.autoconfigure.jdbc.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.autoconfigure.transaction.TransactionAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.TestPropertySource;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The test library with a transactional caller on MariaDB, whose local Try holds the lock of its fence row. */
@HoldfastTest(strict = true)
@DirtiesContext
@TestPropertySource(properties = "holdfast.fence.create=always")
@SpringJUnitConfig(classes = TestedCallersIT.Application.class, initializers = ParticipantRulesTest.WithoutBuild.class)
class TestedCallersIT {

    private static final MessagesTest.Post POST = new MessagesTest.Post();

    /** The marker of its message follows a write, which must not count as a query of the Try at REPEATABLE READ. */
    static class NotifyingBank extends Banks.Bank {
        private final Messages messages;
        private final MessagesTest.Mail mail;

        NotifyingBank(DataSource db, Messages messages, MessagesTest.Mail mail) {
            super(db);
            this.messages = messages;
            this.mail = mail;
        }

        @Override
        public void hold(int amount) {
            super.hold(amount);
            messages.then(mail::send, "held").send();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration({HoldfastAutoConfiguration.class, AopAutoConfiguration.class,
            TransactionAutoConfiguration.class, DataSourceTransactionManagerAutoConfiguration.class})
    @Import({Shop.class, NotifyingBank.class})
    static class Application {
        @Bean
        MessagesTest.Mail mail() {
            return POST;
        }

        @Bean
        MariaDbServer server() throws Exception {
            return MariaDbServer.start();
        }

        @Bean
        DataSource db(MariaDbServer server) {
            new JdbcTemplate(new DriverManagerDataSource(server.url("mysql"))).execute("create database bank");
            return new DriverManagerDataSource(server.url("bank"));
        }
    }

    @BeforeAll
    static void requireDatabase() {
        MariaDbServer.require();
    }

    @BeforeEach
    void openAccount(@Autowired DataSource db) {
        POST.sent.clear();
        new JdbcTemplate(db).execute("create or replace table account as select 100 as free, 0 as held, 0 as spent");
    }

    private static int free(DataSource db) {
        return new JdbcTemplate(db).query("select free from account", (row, number) -> row.getInt(1)).get(0);
    }

    @Test
    void aDuplicateTryIsSkipped(@Autowired Shop shop, @Autowired Banks.Money money, @Autowired DataSource db,
            TestCoordinator coordinator) throws Exception {
        coordinator.on(Banks.Money.class, Operation.TRY).arrivesTwice();

        shop.order(() -> money.hold(30));

        coordinator.settle();
        assertThat(free(db)).isEqualTo(70);
        assertThat(new JdbcTemplate(db).queryForObject("select spent from account", Integer.class)).isEqualTo(30);
        assertThat(POST.sent).containsExactly("held");
    }

    @Test
    void aMessageDoesNotFixTheSnapshotOfALaterCallback(@Autowired Shop shop, @Autowired Messages messages,
            @Autowired MessagesTest.Mail mail, @Autowired DataSource db, TestCoordinator coordinator) throws Exception {
        shop.local(() -> {
            messages.then(mail::send, "ordered").send();
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void beforeCommit(boolean isReadOnly) {
                    CompletableFuture.runAsync(() -> new JdbcTemplate(db).update("update account set free = 99"))
                            .join();
                    assertThat(free(db)).isEqualTo(99);
                }
            });
        });

        coordinator.settle();
        assertThat(POST.sent).containsExactly("ordered");
    }

    @Test
    void theDeadlineCanExpireInTheBody(@Autowired Shop shop, @Autowired Banks.Money money, @Autowired DataSource db,
            TestCoordinator coordinator) {
        assertThatThrownBy(() -> shop.order(() -> {
            money.hold(30);
            coordinator.advance(Duration.ofHours(1));
        })).isInstanceOf(CancelledException.class);

        coordinator.settle();
        assertThat(new JdbcTemplate(db).queryForObject("select held from account", Integer.class)).isZero();
        assertThat(free(db)).isEqualTo(100);
    }
}
