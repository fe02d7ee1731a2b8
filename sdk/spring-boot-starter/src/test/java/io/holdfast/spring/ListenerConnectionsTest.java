package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.holdfast.client.Holdfast;
import io.holdfast.spring.TransactionalCallerTest.Shop;
import io.holdfast.spring.TransactionalJpaCallerTest.Article;
import io.holdfast.spring.TransactionalJpaCallerTest.Articles;
import java.util.ArrayList;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.autoconfigure.transaction.TransactionAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** An after-commit listener runs local branches although its transaction has used the only connection. */
class ListenerConnectionsTest extends JpaApplication {

    @BeforeEach
    void limitPool() {
        pool.setMaximumPoolSize(1);
    }

    @Test
    void withJdbc() {
        pool.setDataSource(Banks.database());
        Banks.on(pool, Shop.class, Banks.Bank.class).run(context -> {
            runListener(context);
            assertThat(new JdbcTemplate(pool).queryForObject("select spent from account", Integer.class)).isEqualTo(30);
        });
    }

    @Test
    void withJpa() {
        application(Article.class)
                .withConfiguration(
                        AutoConfigurations.of(AopAutoConfiguration.class, TransactionAutoConfiguration.class))
                .withPropertyValues("holdfast.wait=30s").withBean(Articles.class).withBean(Shop.class).run(context -> {
                    context.getBean(Shop.class).local(() -> entities(context).persist(new Article()));
                    runListener(context);
                    assertThat(new JdbcTemplate(pool).queryForObject("select sold from Article", Integer.class))
                            .isEqualTo(30);
                });
    }

    private void runListener(ApplicationContext context) throws Exception {
        Shop shop = context.getBean(Shop.class);
        Banks.Money money = context.getBean(Banks.Money.class);
        JdbcTemplate jdbc = new JdbcTemplate(pool);
        jdbc.execute("create table notes (n int)");
        List<ThrowingCallable> steps = List.of(() -> jdbc.update("insert into notes values (1)"),
                () -> context.getBean(Holdfast.class).tcc().run(() -> money.hold(10)).get(),
                () -> jdbc.update("insert into notes values (2)"), () -> shop.order(() -> money.hold(15)),
                () -> shop.global(() -> money.hold(5)), () -> jdbc.update("insert into notes values (3)"));
        List<Throwable> failures = new ArrayList<>();

        shop.local(() -> {
            jdbc.update("insert into notes values (0)");
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCompletion(int status) {
                    steps.forEach(step -> failures.add(catchThrowable(step)));
                }
            });
        });

        assertThat(failures).hasSameSizeAs(steps).containsOnlyNulls();
        assertThat(jdbc.queryForList("select n from notes order by n", Integer.class)).containsExactly(0, 1, 2, 3);
    }
}
