package io.holdfast.spring;

import static io.holdfast.client.Workflow.step;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.OngoingException;
import io.holdfast.client.Holdfast;
import io.holdfast.client.internal.link.Answer;
import io.holdfast.spring.internal.instrumentation.MyBatisPlugins;
import io.holdfast.spring.internal.workflow.RepositoriesBetweenSteps;
import java.lang.reflect.Proxy;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntConsumer;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.apache.ibatis.annotations.Select;
import org.apache.ibatis.executor.Executor;
import org.apache.ibatis.mapping.BoundSql;
import org.apache.ibatis.mapping.Environment;
import org.apache.ibatis.mapping.MappedStatement;
import org.apache.ibatis.plugin.Interceptor;
import org.apache.ibatis.plugin.Intercepts;
import org.apache.ibatis.plugin.Invocation;
import org.apache.ibatis.plugin.Signature;
import org.apache.ibatis.session.Configuration;
import org.apache.ibatis.session.ResultHandler;
import org.apache.ibatis.session.RowBounds;
import org.apache.ibatis.session.SqlSessionFactory;
import org.apache.ibatis.session.SqlSessionFactoryBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.mybatis.spring.SqlSessionTemplate;
import org.mybatis.spring.transaction.SpringManagedTransactionFactory;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.BeanUtils;
import org.springframework.data.repository.CrudRepository;
import org.springframework.data.repository.CrudRepositoryExtensionsKt;
import org.springframework.data.repository.Repository;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.test.util.ReflectionTestUtils;

/** A step must not change what its workflow reads with MyBatis and uses between steps. */
class QueriesBetweenStepsTest {

    private static final int BY_NUMBER = 3;
    private static final int IN_A_LATER_STEP = 4;
    private static final int BY_ABSENCE = 5;
    private static final int AS_A_MAP = 6;
    private static final int AS_A_WHOLE = 7;

    static class Account {
        public int free;
        public int held;
        public int spent;
    }

    static class Funds {
        public int free;
    }

    interface Spending {
        int getSpent();

        default boolean isFirst() {
            return getSpent() == 0;
        }
    }

    public static class Row implements Spending {
        private int spent;

        @Override
        public int getSpent() {
            return spent;
        }
    }

    public static class View {
        private int spent;

        public void setSpent(int spent) {
            this.spent = spent;
        }
    }

    static class Copy {
        public int spent;
    }

    /** As PageHelper, it passes every query on with its SQL. */
    @Intercepts(@Signature(type = Executor.class, method = "query", args = {MappedStatement.class, Object.class,
            RowBounds.class, ResultHandler.class}))
    static class Paging implements Interceptor {
        @Override
        public Object intercept(Invocation call) throws SQLException {
            Executor executor = (Executor) call.getTarget();
            MappedStatement statement = (MappedStatement) call.getArgs()[0];
            Object parameter = call.getArgs()[1];
            BoundSql sql = statement.getBoundSql(parameter);
            return executor.query(statement, parameter, RowBounds.DEFAULT, null,
                    executor.createCacheKey(statement, parameter, RowBounds.DEFAULT, sql), sql);
        }
    }

    interface Accounts {
        @Select("select * from account")
        Map<String, Object> columns();

        @Select("select spent from account")
        Copy copy();

        @Select("select spent from account")
        Row row();

        @Select("select free from account")
        Funds funds();

        @Select("select * from account where spent > 0")
        Account paid();

        @Select("select * from account")
        Account find();

        @Select("select spent from account order by free desc")
        List<Copy> fullestFirst();

        @Select("select held from account")
        int held();
    }

    static class Checkout extends Banks.Till {
        private final Accounts accounts;

        Checkout(DataSource db, Accounts accounts) {
            super(db);
            this.accounts = accounts;
        }

        @Override
        public void pay(int amount) {
            if (amount == AS_A_MAP || amount == AS_A_WHOLE) {
                Object map = amount == AS_A_MAP ? accounts.columns() : "";
                Copy copy = amount == AS_A_WHOLE ? accounts.copy() : new Copy();
                step("spend", () -> Banks.move(db, "free", "spent", map.toString().length() + 1));
                step("archive", () -> BeanUtils.copyProperties(copy, this));
                return;
            }
            if (amount == BY_ABSENCE) {
                boolean isFirst = accounts.paid() == null;
                step("pay", () -> Banks.move(db, "free", "spent", amount));
                if (isFirst) {
                    step("bonus", () -> Banks.move(db, "spent", "free", 1));
                }
                return;
            }
            if (amount == IN_A_LATER_STEP) {
                Funds funds = accounts.funds();
                step("empty", () -> Banks.move(db, "free", "held", funds.free));
                step("credit", () -> Banks.move(db, "held", "spent", funds.free));
                return;
            }
            int held = amount == BY_NUMBER ? accounts.held() : accounts.find().held;
            step("first", () -> Banks.move(db, "free", amount == 1 ? "spent" : "held", amount));
            if (held == 0) {
                step("second", () -> Banks.move(db, "free", "spent", 10));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"1, Done, 89/0/11", "2, P17] the property held, 100/0/0", BY_NUMBER + ", P17] the result, 100/0/0",
            IN_A_LATER_STEP + ", P17] the property free, 100/0/0", BY_ABSENCE + ", P17] the number of rows, 100/0/0",
            AS_A_MAP + ", P17] the result, 100/0/0", AS_A_WHOLE + ", P17] the property spent, 100/0/0"})
    void onlyTheUsedValuesCount(int amount, String response, String account) {
        DataSource database = Banks.database();
        Accounts accounts = accounts(database, amount == AS_A_MAP ? List.of(new Paging()) : List.of());
        Banks.withWorkflow(database)
                .withBean(Checkout.class, () -> new Checkout(database, accounts)).run(context -> {
                    assertThat(Banks.deliverPayment(context, amount)).asString().contains(response);
                    assertThat(Banks.account(context)).isEqualTo(account);
                });
    }

    private static Accounts accounts(DataSource database, List<Interceptor> outerPlugins) {
        Configuration configuration = new Configuration(
                new Environment("test", new SpringManagedTransactionFactory(), database));
        configuration.addMapper(Accounts.class);
        SqlSessionFactory sessions = new SqlSessionFactoryBuilder().build(configuration);
        new MyBatisPlugins().postProcessAfterInitialization(sessions, "sessions");
        outerPlugins.forEach(configuration::addInterceptor);
        return new SqlSessionTemplate(sessions).getMapper(Accounts.class);
    }

    @Test
    void aPropertyCountsIfItsCopyIsUsed() {
        DataSource database = Banks.database();
        Accounts accounts = accounts(database, List.of());
        Banks.withWorkflow(database)
                .withBean(Banks.Till.class, () -> new Banks.Till(database) {
                    @Override
                    public void pay(int amount) {
                        View view = new View();
                        BeanUtils.copyProperties(accounts.row(), view);
                        int price = view.spent == 0 ? amount : amount / 2;
                        step("pay", () -> Banks.move(db, "free", "spent", price));
                    }
                }).run(context -> assertThat(Banks.deliverPayment(context, 30)).asString()
                        .contains("P17] the property spent"));
    }

    @Test
    void orIfItIsReadThroughAnInterface() {
        DataSource database = Banks.database();
        Accounts accounts = accounts(database, List.of());
        Banks.withWorkflow(database)
                .withBean(Banks.Till.class, () -> new Banks.Till(database) {
                    @Override
                    public void pay(int amount) {
                        Spending spending = accounts.row();
                        int price = spending.isFirst() ? amount : amount / 2;
                        step("pay", () -> Banks.move(db, "free", "spent", price));
                    }
                }).run(context -> assertThat(Banks.deliverPayment(context, 30)).asString()
                        .contains("P17] the property spent"));
    }

    @ParameterizedTest
    @CsvSource({"30, P17] the order of rows", "5, Done"})
    void theOrderOfRowsCounts(int price, String response) {
        DataSource database = Banks.database();
        JdbcTemplate jdbc = new JdbcTemplate(database);
        jdbc.update("insert into account values (90, 0, 1)");
        Accounts accounts = accounts(database, List.of());
        Banks.withWorkflow(database).withBean(Banks.Till.class, () -> new Banks.Till(database) {
            @Override
            public void pay(int amount) {
                int fullest = accounts.fullestFirst().get(0).spent;
                step("pay", () -> {
                    jdbc.update("update account set free = free - ? where spent = ?", amount, fullest);
                });
            }
        }).run(context -> assertThat(Banks.deliverPayment(context, price)).asString().contains(response));
    }

    static class Dispatcher extends Banks.Till {
        private final Accounts accounts;
        private final Map<String, IntConsumer> byType = Map.of("payout", this::payout, "gift", amount -> gift(amount));

        Dispatcher(DataSource db, Accounts accounts) {
            super(db);
            this.accounts = accounts;
        }

        @Override
        public void pay(int amount) {
            Objects.requireNonNull(byType.get(amount == 1 ? "gift" : "payout")).accept(amount);
        }

        private void gift(int amount) {
            Account account = accounts.find();
            step("pay", () -> Banks.move(db, "free", "spent", amount));
            step("note", () -> Banks.move(db, "free", "spent", account.held));
        }

        void payout(int amount) {
            Funds funds = accounts.funds();
            step("empty", () -> Banks.move(db, "free", "held", amount));
            step("credit", () -> Banks.move(db, "held", "spent", funds.free));
        }
    }

    @ParameterizedTest
    @CsvSource({"30, P17] the property free", "1, Done"})
    void stepsBehindAStoredMethodReferenceAreFound(int amount, String response) {
        DataSource database = Banks.database();
        Accounts accounts = accounts(database, List.of());
        Banks.withWorkflow(database).withBean(Dispatcher.class, () -> new Dispatcher(database, accounts))
                .run(context -> assertThat(Banks.deliverPayment(context, amount)).asString().contains(response));
    }

    @Test
    void everyFieldCountsIfTheStepsAreReachedByReflection() {
        DataSource database = Banks.database();
        Object steps = new Dispatcher(database, accounts(database, List.of()));
        Banks.withWorkflow(database).withBean(Banks.Till.class, () -> new Banks.Till(database) {
            @Override
            public void pay(int amount) {
                ReflectionTestUtils.invokeMethod(steps, "payout", amount);
            }
        }).run(context -> assertThat(Banks.deliverPayment(context, 30)).asString().contains("P17] the property free"));
    }

    interface Purses extends CrudRepository<Copy, Long> {}

    @Test
    void aStepThatLoadsAnotherEntityWithTheExtensionOfKotlinStillUsesTheRead() {
        DataSource database = Banks.database();
        Accounts accounts = accounts(database, List.of());
        Banks.withWorkflow(database)
                .withBean(Banks.Till.class, () -> new Banks.Till(database) {
                    private final Purses purses = ProxyFactory.getProxy(Purses.class, (MethodInterceptor) call -> null);

                    @Override
                    public void pay(int amount) {
                        Funds funds = accounts.funds();
                        step("empty", () -> Banks.move(db, "free", "held", amount));
                        step("credit", () -> {
                            Objects.requireNonNull(
                                    CrudRepositoryExtensionsKt.findByIdOrNull(purses, 1L)).spent = funds.free;
                        });
                    }
                }).run(context -> assertThat(Banks.deliverPayment(context, 30)).asString()
                        .contains("P17] the property free"));
    }

    enum Change {
        BY_A_SAGA, BY_A_SAGA_OF_A_WAITING_STEP, BEHIND_A_ROUTER, BY_OTHERS, NONE
    }

    @ParameterizedTest
    @CsvSource({"BY_A_SAGA, P17] the result", "BY_A_SAGA_OF_A_WAITING_STEP, P17] the result",
            "BEHIND_A_ROUTER, P17] the result", "BY_OTHERS, Done", "NONE, Done"})
    void aChangeThatAStepCannotSeeStopsEveryReplay(Change change, String response) {
        DataSource database = Banks.database();
        AbstractRoutingDataSource router = new AbstractRoutingDataSource() {
            @Override
            protected Object determineCurrentLookupKey() {
                return "only";
            }
        };
        router.setTargetDataSources(Map.of("only", database));
        router.afterPropertiesSet();
        Accounts accounts = accounts(change == Change.BEHIND_A_ROUTER ? router : database, List.of());
        AtomicBoolean waits = new AtomicBoolean(true);
        AtomicReference<Holdfast> holdfast = new AtomicReference<>();
        Runnable waiting = () -> {
            if (waits.get()) {
                throw new OngoingException();
            }
        };
        Runnable saga = () -> {
            Holdfast client = Objects.requireNonNull(holdfast.get());
            client.saga().then(client.branch(MessagesTest.Mail.class)::send, "paid").start();
        };
        Banks.withWorkflow(database).withBean(MessagesTest.Post.class)
                .withBean(Banks.Till.class, () -> new Banks.Till(database) {
                    @Override
                    public void pay(int amount) {
                        boolean isFirst = accounts.held() == 0;
                        step("pay", () -> {
                            if (change != Change.BEHIND_A_ROUTER && change != Change.BY_OTHERS) {
                                saga.run();
                            }
                            if (change == Change.BY_A_SAGA_OF_A_WAITING_STEP) {
                                waiting.run();
                            }
                        });
                        step("wait", waiting);
                        if (isFirst) {
                            step("bonus", () -> Banks.move(db, "free", "spent", 1));
                        }
                    }
                }).run(context -> {
                    holdfast.set(context.getBean(Holdfast.class));
                    assertThat(Banks.deliverPayment(context, 1)).isInstanceOf(Answer.Ongoing.class);
                    if (change != Change.NONE) {
                        Banks.move(database, "free", "held", 10);
                    }
                    waits.set(false);
                    assertThat(Banks.deliverPayment(context, 1)).asString().contains(response);
                    assertThat(Banks.deliverPayment(context, 1)).asString().contains(response);
                });
    }

    interface Payments extends Repository<Account, Long> {
        Balance balance();
    }

    interface Balance {
        boolean isSpent();
    }

    @Test
    void soDoesAQueryOfARepository() {
        DataSource database = Banks.database();
        Payments payments = (Payments) new RepositoriesBetweenSteps().postProcessAfterInitialization(
                ProxyFactory.getProxy(Payments.class,
                        (MethodInterceptor) call -> call.getMethod().getName().equals("balance")
                                ? projection(!Banks.account(database).endsWith("/0"))
                                : null),
                "payments");
        Banks.withWorkflow(database)
                .withBean(Banks.Till.class, () -> new Banks.Till(database) {
                    @Override
                    public void pay(int amount) {
                        int price = payments.balance().isSpent() ? amount : amount / 2;
                        step("pay", () -> Banks.move(db, "free", "spent", price));
                    }
                }).run(context -> assertThat(Banks.deliverPayment(context, 30)).asString()
                        .contains("P17] the result of payments.balance"));
    }

    private static Object projection(boolean isSpent) {
        return Proxy.newProxyInstance(Balance.class.getClassLoader(), new Class<?>[]{Balance.class},
                (self, method, arguments) -> isSpent);
    }
}
