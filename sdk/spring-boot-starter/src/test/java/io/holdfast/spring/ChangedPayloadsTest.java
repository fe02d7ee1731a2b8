package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.baomidou.mybatisplus.annotation.TableId;
import io.holdfast.api.Action;
import io.holdfast.api.Branch;
import io.holdfast.api.Cancel;
import io.holdfast.api.Compensate;
import io.holdfast.api.Confirm;
import io.holdfast.api.Operation;
import io.holdfast.api.Try;
import io.holdfast.client.Holdfast;
import io.holdfast.client.Outcome;
import io.holdfast.client.internal.ClientRuntime;
import io.holdfast.client.internal.link.Answer;
import io.holdfast.client.internal.link.BranchRequest;
import io.holdfast.client.internal.payload.Payloads;
import io.holdfast.spring.internal.instrumentation.MyBatisPlugins;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.apache.ibatis.annotations.Insert;
import org.apache.ibatis.annotations.Options;
import org.apache.ibatis.annotations.Param;
import org.apache.ibatis.mapping.Environment;
import org.apache.ibatis.session.Configuration;
import org.apache.ibatis.session.SqlSessionFactory;
import org.apache.ibatis.session.SqlSessionFactoryBuilder;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.mybatis.spring.SqlSessionTemplate;
import org.mybatis.spring.transaction.SpringManagedTransactionFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.retry.annotation.Backoff;
import org.springframework.retry.annotation.EnableRetry;
import org.springframework.retry.annotation.Retryable;
import org.springframework.transaction.support.TransactionTemplate;

/** What an operation changes in its payload reaches neither phase 2 nor a retry, and is refused where that matters. */
class ChangedPayloadsTest {

    static class Order {
        @TableId
        public @Nullable Long id;
        public @Nullable Long number;
    }

    record Cart(List<Order> orders) {}

    @Branch("orders")
    interface Orders {
        @Try
        void create(Cart cart);

        @Confirm
        void pay(Cart cart);

        @Cancel
        void delete(Cart cart);
    }

    record Shop(DataSource db) implements Orders {
        @Override
        public void create(Cart cart) {
            cart.orders().get(cart.orders().size() - 1).id = 7L;
            Banks.move(db, "free", "held", 30);
        }

        @Override
        public void pay(Cart cart) {
            Banks.move(db, "held", "spent", 30);
        }

        @Override
        public void delete(Cart cart) {
            Banks.move(db, "held", "free", 30);
        }
    }

    private TransactionTemplate transaction = new TransactionTemplate();

    private static Outcome<Void> create(ApplicationContext context, @Nullable Long id) {
        return create(context, id, 1);
    }

    /** Only the last of the orders has this id. */
    private static Outcome<Void> create(ApplicationContext context, @Nullable Long id, int count) {
        List<Order> orders = Stream.generate(Order::new).limit(count).toList();
        orders.get(count - 1).id = id;
        return context.getBean(Holdfast.class).tcc()
                .and(context.getBean(Orders.class)::create, new Cart(orders)).run();
    }

    @Test
    void aTryThatGeneratesTheIdOfItsPayloadIsRolledBack() {
        Banks.with(Shop.class).withPropertyValues("holdfast.checks=D01").run(context -> {
            assertThatThrownBy(create(context, null)::get).hasStackTraceContaining("[holdfast P14]");
            assertThat(Banks.account(context)).isEqualTo(Banks.UNTOUCHED);
            assertThatThrownBy(create(context, null, 500)::get).hasStackTraceContaining("[holdfast P14]");
            create(context, 7L).get();
            assertThat(Banks.account(context)).isEqualTo(Banks.PAID);
        });
    }

    @Test
    void anyChangeOfABeanIsRefusedUnlessTheProgramHasDisabledD01() {
        Banks.with(AddsASample.class).run(context -> {
            context.getBean(AddsASample.class).sizes().add(0);
            assertThatThrownBy(create(context, 7L)::get).hasMessageContaining("modified its payload");
        });
        Banks.with(AddsASample.class).withPropertyValues("holdfast.checks=D01").run(context -> {
            context.getBean(AddsASample.class).sizes().add(0);
            create(context, 7L).get();
        });
    }

    record Basket(List<String> items) {}

    @Branch("baskets")
    interface Baskets {
        @Action
        void reserve(Basket basket);

        @Compensate
        void release(Basket basket);
    }

    static class Sorting implements Baskets {
        @Override
        public void reserve(Basket basket) {
            basket.items().remove("sold out");
            Collections.sort(basket.items());
        }

        @Override
        public void release(Basket basket) {
            throw new AssertionError("the action was rolled back");
        }
    }

    @ParameterizedTest
    @CsvSource({"milk, Done", "sold out, [holdfast P14] reserve modified basket.items"})
    void aCollectionMayOnlyBeSorted(String second, String response) {
        Banks.with(Sorting.class).run(context -> assertThat(
                Objects.requireNonNull(context.getBean(ClientRuntime.class).participant("baskets"))
                        .call(new BranchRequest("order", "baskets.1", Operation.ACTION, "branch:baskets",
                                Payloads.write(new Basket(List.of("tea", second))), Duration.ofSeconds(20))))
                .asString().contains(response));
    }

    interface Numbers {
        @Insert("insert into orders values (default)")
        @Options(useGeneratedKeys = true, keyProperty = "order.number", keyColumn = "number")
        void insert(@Param("order") Order order);

        @Insert("insert into orders values (default)")
        @Options(useGeneratedKeys = true, keyProperty = "number", keyColumn = "number")
        void insertRow(Map<String, Long> order);
    }

    private static Numbers numbersOn(DataSource database) {
        new JdbcTemplate(database).execute("create table orders (number bigint auto_increment)");
        Configuration configuration = new Configuration(
                new Environment("test", new SpringManagedTransactionFactory(), database));
        configuration.addMapper(Numbers.class);
        SqlSessionFactory sessions = new SqlSessionFactoryBuilder().build(configuration);
        new MyBatisPlugins().postProcessAfterInitialization(sessions, "sessions");
        return new SqlSessionTemplate(sessions).getMapper(Numbers.class);
    }

    @Branch("rows")
    interface Rows {
        @Action
        void insert(Map<String, Long> row);

        @Compensate
        void delete(Map<String, Long> row);
    }

    record RowsOfMapper(Numbers numbers) implements Rows {
        @Override
        public void insert(Map<String, Long> row) {
            numbers.insertRow(row);
        }

        @Override
        public void delete(Map<String, Long> row) {
            throw new AssertionError("the action was rolled back");
        }
    }

    @Test
    void soIsAnActionThatGeneratesTheEntryOfAMap() {
        DataSource database = Banks.database();
        Banks.on(database).withBean(Rows.class, () -> new RowsOfMapper(numbersOn(database))).run(context -> {
            Answer answer = Objects.requireNonNull(context.getBean(ClientRuntime.class).participant("rows"))
                    .call(new BranchRequest("order", "rows.1", Operation.ACTION, "branch:rows",
                            Payloads.write(Map.of("cents", 30L)), Duration.ofSeconds(20)));
            assertThat(answer).asString().contains("[holdfast P14]");
            assertThat(new JdbcTemplate(database).queryForList("select * from orders")).isEmpty();
        });
    }

    @Test
    void soIsOneWhoseStatementGeneratesAnotherProperty() {
        DataSource database = Banks.database();
        JdbcTemplate db = new JdbcTemplate(database);
        Numbers numbers = numbersOn(database);

        Banks.on(database).withPropertyValues("holdfast.checks=D01").withBean(Orders.class, () -> new Orders() {
            @Override
            public void create(Cart cart) {
                numbers.insert(cart.orders().size() == 1 ? cart.orders().get(0) : new Order());
            }

            @Override
            public void pay(Cart cart) {
                // The row stays.
            }

            @Override
            public void delete(Cart cart) {
                throw new AssertionError("the Try was rolled back");
            }
        }).run(context -> {
            assertThatThrownBy(create(context, 7L)::get).hasStackTraceContaining("[holdfast P14]");
            create(context, 7L, 2).get();
            assertThat(db.queryForObject("select count(*) from orders", Integer.class)).isOne();
        });
    }

    @Test
    void soIsItsOwnTransactionUnderAFenceWithoutOne() {
        DataSource database = Banks.database();
        Banks.on(database).withPropertyValues("holdfast.checks=D01", "holdfast.branches.orders.fence=intent")
                .withBean(Orders.class, () -> new Orders() {
                    @Override
                    public void create(Cart cart) {
                        transaction.executeWithoutResult(status -> new Shop(database).create(cart));
                    }

                    @Override
                    public void pay(Cart cart) {
                        throw new UnsupportedOperationException();
                    }

                    @Override
                    public void delete(Cart cart) {
                        // It finds no row without the id.
                    }
                }).run(context -> {
                    transaction = context.getBean(TransactionTemplate.class);
                    assertThatThrownBy(create(context, null)::get).hasStackTraceContaining("[holdfast P14]");
                    assertThat(Banks.account(context)).isEqualTo(Banks.UNTOUCHED);
                });
    }

    @Test
    void theCheckCanBeSwitchedOff() {
        Banks.with(Shop.class).withPropertyValues("holdfast.checks=D01,P14").run(context -> {
            create(context, null).get();
            assertThat(Banks.account(context)).isEqualTo(Banks.PAID);
        });
    }

    @EnableRetry(proxyTargetClass = true)
    static class AddsASample implements Orders {
        final List<Integer> sizes = new CopyOnWriteArrayList<>();

        List<Integer> sizes() {
            return sizes;
        }

        @Override
        @Retryable(backoff = @Backoff(delay = 1))
        public void create(Cart cart) {
            cart.orders().add(new Order());
            sizes.add(cart.orders().size());
            if (sizes.size() == 1) {
                throw new IllegalStateException("a conflict");
            }
        }

        @Override
        public void pay(Cart cart) {
            // Only the attempts of the Try count.
        }

        @Override
        public void delete(Cart cart) {
            // Only the attempts of the Try count.
        }
    }

    @Test
    void aRetryNeverGetsThePayloadThatAFailedAttemptHasChanged() {
        Banks.with(AddsASample.class).withPropertyValues("holdfast.checks=D01").run(context -> {
            assertThatThrownBy(create(context, 7L)::get).hasStackTraceContaining("modified its payload");
            assertThat(context.getBean(AddsASample.class).sizes()).containsExactly(2);
        });
    }
}
