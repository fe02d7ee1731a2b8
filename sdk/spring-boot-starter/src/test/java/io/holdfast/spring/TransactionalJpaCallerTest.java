package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.holdfast.api.RejectedException;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.LockModeType;
import jakarta.persistence.Version;
import jakarta.transaction.Synchronization;
import java.sql.Connection;
import java.sql.Savepoint;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.hibernate.Session;
import org.hibernate.SessionEventListener;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.autoconfigure.transaction.TransactionAutoConfiguration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** A caller and its local Try share a database transaction, and its session. */
class TransactionalJpaCallerTest extends JpaApplication {

    static final int BY_QUERY = 7;

    @Entity(name = "Article")
    static class Article {
        @Id
        public long id = 1;
        public int free = 100;
        public int sold;
        @Version
        public int version;
        public String note = "";
    }

    static class Articles implements Banks.Money {
        private final EntityManager entities;

        Articles(EntityManagerFactory factory) {
            entities = SharedEntityManagerCreator.createSharedEntityManager(factory);
        }

        private Article locked() {
            return entities.createQuery("from Article", Article.class).setLockMode(LockModeType.PESSIMISTIC_WRITE)
                    .getSingleResult();
        }

        @Override
        @Transactional
        public void hold(int amount) {
            if (amount == BY_QUERY) {
                entities.createQuery("update Article set free = free - 7").executeUpdate();
                return;
            }
            Article article = locked();
            article.free -= amount;
            if (article.free < 0) {
                throw new RejectedException("sold out");
            }
        }

        @Override
        public void take(int amount) {
            locked().sold += amount;
        }

        @Override
        public void release(int amount) {
            locked().free += amount;
        }
    }

    @Test
    void aCallerBelowAnAfterCommitListenerHasItsOwnTransaction() {
        application(Article.class, Voucher.class)
                .withConfiguration(
                        AutoConfigurations.of(AopAutoConfiguration.class, TransactionAutoConfiguration.class))
                .withPropertyValues("holdfast.wait=30s").withBean(Articles.class)
                .withBean(TransactionalCallerTest.Shop.class)
                .run(context -> {
                    TransactionalCallerTest.Shop shop = context.getBean(TransactionalCallerTest.Shop.class);
                    Banks.Money articles = context.getBean(Banks.Money.class);
                    EntityManager entities = entities(context);
                    List<Throwable> failures = new ArrayList<>();
                    shop.local(() -> {
                        entities.persist(new Article());
                        Voucher voucher = entities.merge(new Voucher());
                        // As a mapper does, for the rest of the transaction.
                        DataSourceUtils.getConnection(pool);
                        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                            @Override
                            public void afterCompletion(int status) {
                                failures.add(catchThrowable(() -> shop.order(() -> {
                                    articles.hold(1);
                                    voucher.status = "paid";
                                })));
                                failures.add(catchThrowable(() -> shop.order(() -> {
                                    articles.hold(30);
                                    entities.merge(voucher);
                                })));
                                failures.add(catchThrowable(() -> new JdbcTemplate(pool).execute("select 1")));
                            }
                        });
                    });

                    assertThat(failures.get(0)).hasMessageContaining("T16").hasMessageContaining("has ended");
                    assertThat(failures.subList(1, 3)).containsOnlyNulls();
                    assertThat(new JdbcTemplate(pool.getDataSource())
                            .queryForMap("select free, sold, status from Article, Voucher").values())
                            .containsExactly(70, 30, "paid");
                });
    }

    @Test
    void aVersionDoesNotLetADetachedEntityEraseAnUpdateQuery() {
        application(Article.class)
                .withConfiguration(
                        AutoConfigurations.of(AopAutoConfiguration.class, TransactionAutoConfiguration.class))
                .withPropertyValues("holdfast.wait=30s").withBean(Articles.class)
                .withBean(TransactionalCallerTest.Shop.class).run(context -> {
                    TransactionalCallerTest.Shop shop = context.getBean(TransactionalCallerTest.Shop.class);
                    Article article = new Article();
                    shop.order(() -> {
                        entities(context).persist(article);
                        context.getBean(Banks.Money.class).hold(0);
                    });
                    new JdbcTemplate(pool).update("update Article set sold = 5");
                    article.note = "mailed";

                    assertThatThrownBy(() -> shop.local(() -> entities(context).merge(article)))
                            .hasStackTraceContaining("could erase the write of a branch");
                });
    }

    @Test
    void neitherOverwritesNewerValues() {
        application(Article.class)
                .withConfiguration(
                        AutoConfigurations.of(AopAutoConfiguration.class, TransactionAutoConfiguration.class))
                .withPropertyValues("holdfast.wait=30s").withBean(Articles.class)
                .withBean(TransactionalCallerTest.Shop.class).run(context -> {
                    TransactionalCallerTest.Shop shop = context.getBean(TransactionalCallerTest.Shop.class);
                    Banks.Money articles = context.getBean(Banks.Money.class);
                    EntityManager entities = entities(context);
                    JdbcTemplate other = new JdbcTemplate(pool.getDataSource());
                    shop.local(() -> entities.persist(new Article()));
                    EntityManagerFactory factory = context.getBean(EntityManagerFactory.class);
                    TransactionSynchronizationManager.bindResource(factory,
                            new EntityManagerHolder(factory.createEntityManager()));

                    assertThatThrownBy(() -> shop.order(() -> {
                        entities.find(Article.class, 1L);
                        other.update("update Article set free = 90, version = version + 1");
                        articles.hold(30);
                    })).hasStackTraceContaining("OptimisticLock");
                    assertThatThrownBy(() -> shop.order(() -> {
                        Article article = entities.find(Article.class, 1L);
                        articles.hold(BY_QUERY);
                        article.note = "stale";
                    })).hasMessageContaining("were updated or locked without it");
                    assertThatThrownBy(() -> shop.order(() -> {
                        Article article = entities.find(Article.class, 1L);
                        articles.hold(BY_QUERY);
                        entities.clear();
                        entities.merge(article);
                    })).hasMessageContaining("were updated or locked without it");
                    shop.order(() -> {
                        Article article = entities.find(Article.class, 1L);
                        articles.hold(30);
                        article.note = "ordered";
                    });
                    TransactionalCallerTest.Code addNote = () -> entities.find(Article.class, 1L).note += " and seen";
                    assertThatThrownBy(() -> shop.local(addNote), "with the version from before the Confirm")
                            .hasStackTraceContaining("OptimisticLock");
                    shop.local(addNote);
                    assertThatThrownBy(() -> shop.order(() -> {
                        entities.find(Article.class, 1L).note = "rejected";
                        articles.hold(1);
                        articles.hold(100);
                    })).isInstanceOf(RejectedException.class);

                    assertThatThrownBy(() -> shop.order(() -> {
                        articles.hold(1);
                        entities.unwrap(Session.class).doWork(Connection::commit);
                    })).hasMessageContaining("would commit");
                    assertThatThrownBy(() -> shop.order(() -> {
                        articles.hold(1);
                        Session session = (Session) entities.getDelegate();
                        session.getTransaction().registerSynchronization(new Synchronization() {
                            private boolean hasRun;

                            @Override
                            public void beforeCompletion() {
                                // Hibernate keeps the callback after a failed commit.
                                if (!hasRun) {
                                    hasRun = true;
                                    session.doWork(Connection::rollback);
                                }
                            }

                            @Override
                            public void afterCompletion(int status) {
                                // Only the earlier callback matters.
                            }
                        });
                    })).hasStackTraceContaining("has aborted");
                    AtomicInteger flushCount = new AtomicInteger();
                    shop.order(() -> {
                        entities.find(Article.class, 1L);
                        entities.unwrap(Session.class).addEventListeners(new SessionEventListener() {
                            private static final long serialVersionUID = 1L;

                            @Override
                            public void flushStart() {
                                flushCount.incrementAndGet();
                            }
                        });
                    });
                    assertThat(flushCount).hasValue(1);
                    for (boolean flushes : new boolean[]{true, false}) {
                        assertThatThrownBy(() -> shop.order(() -> entities.unwrap(Session.class).doWork(connection -> {
                            Savepoint before = connection.setSavepoint();
                            entities.find(Article.class, 1L).note = "rolled back";
                            if (flushes) {
                                entities.flush();
                            }
                            connection.rollback(before);
                        }))).hasMessageContaining("ignore that rollback");
                    }
                    assertThat(other.queryForMap("select free, sold, note from Article").values()).containsExactly(60,
                            30, "ordered and seen");
                });
    }

    static class Redeeming extends Articles {

        private final EntityManager entities;

        Redeeming(EntityManagerFactory factory) {
            super(factory);
            entities = SharedEntityManagerCreator.createSharedEntityManager(factory);
        }

        @Override
        public void hold(int id) {
            entities.find(Article.class, (long) id).note = "used";
        }

        @Override
        public void take(int id) {
            // The Try has done everything.
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void assigningTheValueOfARivalStillChecksTheVersion(int idOfTry) {
        application(Article.class)
                .withConfiguration(
                        AutoConfigurations.of(AopAutoConfiguration.class, TransactionAutoConfiguration.class))
                .withBean(Redeeming.class).withBean(TransactionalCallerTest.Shop.class).run(context -> {
                    TransactionalCallerTest.Shop shop = context.getBean(TransactionalCallerTest.Shop.class);
                    JdbcTemplate other = new JdbcTemplate(pool.getDataSource());
                    other.update(
                            "insert into Article (id, free, sold, version, note) values (1, 0, 0, 0, ''), (2, 0, 0, 0, '')");

                    assertThatThrownBy(() -> HallApplication.inView(context, () -> {
                        Article coupon = entities(context).find(Article.class, 1L);
                        other.update("update Article set note = 'used', version = 1 where id = 1");
                        shop.order(() -> context.getBean(Banks.Money.class).hold(idOfTry));
                        shop.local(() -> coupon.note = "used");
                    })).hasStackTraceContaining("OptimisticLock");
                });
    }
}
