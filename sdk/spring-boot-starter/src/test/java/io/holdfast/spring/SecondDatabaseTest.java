package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.Holdfast;
import io.holdfast.client.Outcome;
import io.holdfast.fence.Fence;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** A branch writes to the database of its fence, and reads from others. */
class SecondDatabaseTest {

    /** What the test does within a Try. */
    private Consumer<AssertableApplicationContext> work = context -> {
    };

    /** A row of the second database. */
    @Entity(name = "note")
    static class Note {
        @Id
        int id;
    }

    @Configuration(proxyBeanMethods = false)
    static class Application {
        @Bean
        DataSource goods() {
            return Databases.fresh();
        }

        @Bean
        DataSource notes() {
            DataSource notes = Databases.fresh();
            new JdbcTemplate(notes).execute("create table note (id int primary key)");
            return notes;
        }

        @Bean
        PlatformTransactionManager ofGoods(@Qualifier("goods") DataSource goods) {
            return new DataSourceTransactionManager(goods);
        }

        @Bean
        PlatformTransactionManager ofNotes(@Qualifier("notes") DataSource notes) {
            return new DataSourceTransactionManager(notes);
        }

        @Bean
        LocalContainerEntityManagerFactoryBean entities(@Qualifier("notes") DataSource notes) {
            LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
            factory.setDataSource(notes);
            factory.setPackagesToScan("io.holdfast.spring");
            factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
            return factory;
        }

        @Bean
        PlatformTransactionManager ofEntities(EntityManagerFactory entities) {
            return new JpaTransactionManager(entities);
        }

        @Bean
        Fence fence(@Qualifier("goods") DataSource goods) {
            return Fence.local(goods);
        }

        @Bean
        Stock warehouse(@Qualifier("goods") DataSource goods, ObjectProvider<Runnable> work) {
            return new Warehouse(goods) {
                @Override
                public void reserve(String item) {
                    super.reserve(item);
                    work.getObject().run();
                }
            };
        }
    }

    private void run(Consumer<AssertableApplicationContext> test) {
        AssertableApplicationContext[] running = new AssertableApplicationContext[1];
        Applications.with(HoldfastAutoConfiguration.class)
                .withPropertyValues("holdfast.server=embedded").withUserConfiguration(Application.class)
                .withBean("work", Runnable.class, () -> () -> work.accept(running[0])).run(context -> {
                    running[0] = context;
                    test.accept(context);
                });
    }

    private static JdbcTemplate notes(AssertableApplicationContext context) {
        return new JdbcTemplate(context.getBean("notes", DataSource.class));
    }

    private static Outcome<Void> reserve(AssertableApplicationContext context) {
        Holdfast holdfast = context.getBean(Holdfast.class);
        return holdfast.tcc().and(holdfast.branch(Stock.class)::reserve, "tea").run();
    }

    private static TransactionTemplate transaction(AssertableApplicationContext context, String manager) {
        return new TransactionTemplate(context.getBean(manager, PlatformTransactionManager.class));
    }

    private static void persist(AssertableApplicationContext context) {
        EntityManager entities = SharedEntityManagerCreator
                .createSharedEntityManager(context.getBean(EntityManagerFactory.class));
        transaction(context, "ofEntities").executeWithoutResult(status -> entities.persist(new Note()));
    }

    @Test
    void writesAreRefusedHoweverTheyAreMade() {
        List<Consumer<AssertableApplicationContext>> writes = List.of(
                context -> notes(context).update("insert into note values (?)", 1),
                context -> notes(context).update("insert into note values (1)"),
                context -> notes(context).execute("-- select\ndelete from note"),
                context -> notes(context).batchUpdate("insert into note values (1)", "insert into note values (2)"),
                context -> transaction(context, "ofNotes")
                        .executeWithoutResult(status -> notes(context).update("insert into note values (1)")),
                SecondDatabaseTest::persist);
        run(context -> {
            for (Consumer<AssertableApplicationContext> write : writes) {
                work = write;
                assertThat(reserve(context)).isInstanceOfSatisfying(Outcome.Cancelled.class,
                        outcome -> assertThat(outcome.reason()).contains("branch stock.1 writes to a second database"));
                assertThat(notes(context).queryForList("select * from note")).isEmpty();
            }
            // Outside a branch nothing has changed.
            persist(context);
            assertThat(notes(context).queryForList("select * from note")).hasSize(1);
        });
    }

    @Test
    void readingIsAllowed() {
        run(context -> {
            notes(context).update("insert into note values (7)");
            work = inside -> {
                assertThat(notes(inside).queryForList("select id from note", Integer.class)).containsExactly(7);
                assertThat(notes(inside).queryForMap("with n as (select id from note) select * from n where id = ?", 7))
                        .isEqualTo(Map.of("ID", 7));
                for (String manager : List.of("ofNotes", "ofEntities")) {
                    TransactionTemplate reading = transaction(inside, manager);
                    reading.setReadOnly(true);
                    assertThat(reading.<Integer>execute(status -> notes(inside).queryForObject(
                            "select id from note", Integer.class))).isEqualTo(7);
                }
            };
            assertThat(reserve(context)).isInstanceOf(Outcome.Confirmed.class);
        });
    }

    @Test
    void theBodyOfATransactionWritesNowhere() {
        run(context -> {
            Holdfast holdfast = context.getBean(Holdfast.class);
            for (String manager : List.of("ofGoods", "ofNotes", "ofEntities")) {
                assertThatThrownBy(() -> holdfast.tcc().run(() -> transaction(context, manager)
                        .executeWithoutResult(
                                status -> notes(context).update("insert into note values (1)")))
                        .get())
                        .hasMessageContaining("writes to note in a global transaction, outside a branch");
            }
        });
    }
}
