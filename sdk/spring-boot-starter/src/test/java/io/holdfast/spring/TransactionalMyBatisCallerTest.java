package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.api.Branch;
import io.holdfast.api.Cancel;
import io.holdfast.api.Confirm;
import io.holdfast.api.Try;
import io.holdfast.client.TransactionContext;
import io.holdfast.spring.TransactionalCallerTest.Shop;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.apache.ibatis.annotations.Flush;
import org.apache.ibatis.annotations.Insert;
import org.apache.ibatis.annotations.Many;
import org.apache.ibatis.annotations.Options;
import org.apache.ibatis.annotations.Result;
import org.apache.ibatis.annotations.Select;
import org.apache.ibatis.executor.BatchResult;
import org.apache.ibatis.mapping.Environment;
import org.apache.ibatis.mapping.FetchType;
import org.apache.ibatis.session.Configuration;
import org.apache.ibatis.session.ExecutorType;
import org.apache.ibatis.session.SqlSession;
import org.apache.ibatis.session.SqlSessionFactory;
import org.apache.ibatis.session.SqlSessionFactoryBuilder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.mybatis.spring.SqlSessionTemplate;
import org.mybatis.spring.transaction.SpringManagedTransactionFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

/** The queue and the cache of MyBatis must not separate a caller's writes from its branches. */
class TransactionalMyBatisCallerTest {

    interface Orders {
        @Insert("insert into orders values (#{id})")
        void save(int id);

        @Select("select count(*) from orders")
        int count();

        @Select("select held from account")
        int held();

        @Insert("insert into orders values (default)")
        @Options(useGeneratedKeys = true, keyProperty = "id")
        void create(Order order);

        @Select("select id from orders")
        Order only();

        @Select("select id from orders order by id")
        List<Order> all();

        @Select("select id, id as other from orders")
        @Result(property = "others", column = "other", many = @Many(select = "all", fetchType = FetchType.LAZY))
        Batch withLazyProperty();

        @Insert("insert into orders values (#{id} + 100)")
        void ship(Order order);

        @Flush
        List<BatchResult> flush();
    }

    @Test
    @Tag("extended")
    void aSessionWithoutATransactionCannotWaitForItsOwnConnection() {
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setDataSource(Banks.database());
            pool.setMaximumPoolSize(1);
            Orders mapper = new SqlSessionTemplate(sessionsOn(pool)).getMapper(Orders.class);

            Banks.on(pool, Banks.Bank.class).run(context -> {
                TransactionTemplate without = new TransactionTemplate(
                        context.getBean(PlatformTransactionManager.class));
                without.setPropagationBehavior(TransactionDefinition.PROPAGATION_NOT_SUPPORTED);
                without.executeWithoutResult(status -> Banks.hold(context, 30).get());

                assertThatThrownBy(
                        () -> without.executeWithoutResult(status -> Banks.hold(context, 1 + mapper.held()).get()))
                        .hasStackTraceContaining("NOT_SUPPORTED, remove @Transactional");
            });
        }
    }

    @Test
    void lostStatementsFailTheCallerAndRolledBackRowsLeaveTheCache() {
        DataSource database = Banks.database();
        new JdbcTemplate(database).execute("create table orders (id int primary key)");
        SqlSessionFactory sessions = sessionsOn(database);
        Orders batch = new SqlSessionTemplate(sessions, ExecutorType.BATCH).getMapper(Orders.class);
        Orders simple = new SqlSessionTemplate(sessions).getMapper(Orders.class);

        Banks.on(database, Shop.class, Banks.Bank.class).withBean(SqlSessionFactory.class, () -> sessions)
                .withConfiguration(AutoConfigurations.of(RoutingAutoConfiguration.class)).run(context -> {
                    Shop shop = context.getBean(Shop.class);
                    Banks.Money money = context.getBean(Banks.Money.class);
                    assertThatThrownBy(() -> shop.local(() -> {
                        batch.save(1);
                        batch.save(1);
                        assertThatThrownBy(batch::count).isInstanceOf(RuntimeException.class);
                        shop.global(() -> money.hold(30));
                    })).hasMessageContaining("batch has failed");
                    assertThatThrownBy(() -> shop.order(() -> {
                        batch.save(1);
                        batch.save(1);
                        money.hold(30);
                    })).isInstanceOf(DuplicateKeyException.class);

                    shop.local(() -> {
                        assertThatThrownBy(() -> shop.nested(() -> {
                            simple.save(simple.count());
                            throw new ArithmeticException("orders: " + simple.count());
                        })).hasMessage("orders: 1");
                        shop.global(() -> {
                            simple.save(simple.count());
                            money.hold(30);
                        });
                    });
                    assertThat(new JdbcTemplate(database).queryForList("select id from orders", Integer.class))
                            .containsExactly(0);
                    assertThat(Banks.account(database)).startsWith("70/");

                    assertThatThrownBy(() -> shop.order(() -> {
                        TransactionContext.independently(() -> batch.save(9));
                        throw new ArithmeticException();
                    })).isInstanceOf(ArithmeticException.class);
                    assertThat(new JdbcTemplate(database).update("delete from orders where id = 9")).isOne();

                    shop.order(() -> {
                        int held = simple.held();
                        money.hold(2);
                        assertThat(simple.held()).as("after a Try that has bypassed the cache").isEqualTo(held + 2);
                    });

                    shop.order(() -> {
                        batch.count();
                        batch.save(3);
                        money.hold(1);
                        batch.save(4);
                        assertThat(batch.flush()).singleElement()
                                .satisfies(result -> assertThat(result.getUpdateCounts()).containsExactly(1, 1));
                        assertThat(batch.flush()).isEmpty();
                    });
                    assertThatThrownBy(() -> shop.order(() -> {
                        batch.save(5);
                        money.hold(1);
                        batch.count();
                        batch.flush();
                    })).hasStackTraceContaining("results of this MyBatis batch are unknown");
                    assertThatThrownBy(() -> shop.order(() -> {
                        batch.save(5);
                        money.hold(1);
                        try (SqlSession other = sessions.openSession()) {
                            other.getMapper(Orders.class).count();
                        }
                        batch.flush();
                    })).hasStackTraceContaining("results of this MyBatis batch are unknown");
                });
    }

    public static class Batch {
        public int id;
        public List<Order> others = List.of();
    }

    public static class Order {

        public int id;
        transient int discount;
        final transient List<String> coupons = new ArrayList<>();
    }

    @Branch("points")
    interface Points {

        @Try
        Order reserve(Order order);

        @Confirm
        void grant(Order order);

        @Cancel
        void release(Order order);
    }

    static class Loyalty implements Points {

        @Override
        public Order reserve(Order order) {
            return order;
        }

        @Override
        public void grant(Order order) {
            assertThat(order.id).isGreaterThan(order.discount);
        }

        @Override
        public void release(Order order) {
            // Nothing is reserved.
        }
    }

    @Test
    void aLocalTryGetsTheKeyOfAQueuedInsertAndALaterKeyIsRefused() {
        DataSource database = Banks.database();
        new JdbcTemplate(database).execute("create table orders (id int auto_increment primary key)");
        SqlSessionFactory sessions = sessionsOn(database);

        Banks.on(database, Shop.class, Loyalty.class).withBean(SqlSessionFactory.class, () -> sessions)
                .run(context -> {
                    Orders batch = new SqlSessionTemplate(sessions, ExecutorType.BATCH).getMapper(Orders.class);
                    Points points = context.getBean(Points.class);

                    context.getBean(Shop.class).order(() -> {
                        Order order = new Order();
                        batch.create(order);
                        assertThat(points.reserve(order).id).isOne();
                    });
                    assertThatThrownBy(() -> context.getBean(Shop.class).order(() -> {
                        Order order = new Order();
                        points.reserve(order);
                        batch.create(order);
                        points.reserve(order);
                    })).hasMessageContaining("Order.id was assigned after");
                    context.getBean(Shop.class).order(() -> {
                        Order cached = batch.only();
                        points.reserve(cached);
                        assertThat(batch.only()).as("after a Try that has written nothing").isSameAs(cached);
                    });
                    assertThatThrownBy(() -> context.getBean(Shop.class).order(() -> {
                        batch.only().discount = 1;
                        points.reserve(batch.only());
                    })).hasMessageContaining("Order.discount, which is transient");
                    assertThatThrownBy(() -> context.getBean(Shop.class).order(() -> {
                        batch.only().coupons.add("spring");
                        points.reserve(batch.only());
                    })).hasMessageContaining("Order.coupons, which is transient");
                });
    }

    static class Shipping implements Points {
        private final Orders orders;

        Shipping(Orders orders) {
            this.orders = orders;
        }

        @Override
        public Order reserve(Order order) {
            orders.only().id++;
            return order;
        }

        @Override
        public void grant(Order order) {
            orders.ship(order);
        }

        @Override
        public void release(Order order) {
            // Nothing is reserved.
        }
    }

    @Test
    void aTrySharesCachedObjectsAndAMapperCannotMissALaterValue() {
        DataSource database = Banks.database();
        new JdbcTemplate(database).execute("create table orders as select 1 as id");
        SqlSessionFactory sessions = sessionsOn(database);
        Orders orders = new SqlSessionTemplate(sessions).getMapper(Orders.class);
        Banks.on(database, Shop.class, Shipping.class).withBean(SqlSessionFactory.class, () -> sessions)
                .withBean(Orders.class, () -> orders).withPropertyValues("holdfast.wait=30s").run(context -> {
                    Points points = context.getBean(Points.class);
                    Order reused = new Order();
                    assertThatThrownBy(() -> context.getBean(Shop.class).order(() -> {
                        points.reserve(reused);
                        reused.id = 7;
                        points.reserve(reused);
                    })).hasMessageContaining("may modify or save");
                    context.getBean(Shop.class).order(() -> {
                        Order cached = orders.only();
                        points.reserve(reused);
                        Order next = new Order();
                        next.id = 8;
                        points.reserve(next);
                        assertThat(cached.id).isEqualTo(3);
                    });
                    assertThat(new JdbcTemplate(database).queryForList("select id from orders", Integer.class))
                            .containsExactlyInAnyOrder(1, 107, 108);
                });
    }

    @Test
    void aRepeatedQueryReturnsTheSameObjectsOrFails() {
        DataSource database = Banks.database();
        JdbcTemplate sql = new JdbcTemplate(database);
        sql.execute("create table orders as select 1 as id");
        SqlSessionFactory sessions = sessionsOn(database);
        Orders orders = new SqlSessionTemplate(sessions).getMapper(Orders.class);
        Banks.on(database, Shop.class, Banks.Bank.class).withBean(SqlSessionFactory.class, () -> sessions)
                .withConfiguration(AutoConfigurations.of(RoutingAutoConfiguration.class)).run(context -> {
                    Shop shop = context.getBean(Shop.class);
                    Banks.Money money = context.getBean(Banks.Money.class);
                    shop.order(() -> {
                        List<Order> first = orders.all();
                        money.hold(1);
                        assertThat(orders.all()).isSameAs(first);

                        orders.only().id = 7;
                        orders.withLazyProperty().id = 8;
                        money.hold(1);
                        assertThatThrownBy(() -> shop.nested(() -> {
                            throw new ArithmeticException();
                        })).isInstanceOf(ArithmeticException.class);
                        assertThat(orders.only().id).isEqualTo(7);
                        assertThat(orders.withLazyProperty().id).isEqualTo(8);

                        assertThatThrownBy(() -> shop.nested(() -> {
                            orders.save(5);
                            throw new ArithmeticException("orders: " + orders.all().size());
                        })).hasMessage("orders: 2");
                        assertThat(orders.all()).hasSize(1);
                    });
                    assertThatThrownBy(() -> shop.order(() -> {
                        orders.only();
                        sql.update("update orders set id = 2");
                        money.hold(1);
                        orders.only();
                    })).hasStackTraceContaining("Set flushCache");
                });
    }

    private static SqlSessionFactory sessionsOn(DataSource database) {
        Configuration configuration = new Configuration(
                new Environment("test", new SpringManagedTransactionFactory(), database));
        configuration.addMapper(Orders.class);
        return new SqlSessionFactoryBuilder().build(configuration);
    }
}
