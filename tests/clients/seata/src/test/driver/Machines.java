package driver;

import io.holdfast.example.saga.Accounts;
import java.lang.reflect.Proxy;
import java.math.BigDecimal;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import javax.persistence.EntityManager;
import javax.sql.DataSource;
import org.apache.seata.core.context.RootContext;
import org.apache.seata.core.model.BranchType;
import org.apache.seata.rm.DefaultResourceManager;
import org.apache.seata.saga.engine.StateMachineEngine;
import org.apache.seata.saga.engine.config.DbStateMachineConfig;
import org.apache.seata.saga.engine.impl.DefaultStateMachineConfig;
import org.apache.seata.saga.engine.impl.ProcessCtrlStateMachineEngine;
import org.apache.seata.saga.rm.StateMachineEngineHolder;
import org.apache.seata.saga.statelang.domain.StateMachineInstance;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.beans.factory.support.BeanDefinitionBuilder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.lookup.IsolationLevelDataSourceRouter;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.retry.support.RetryTemplate;
import org.springframework.scheduling.annotation.Async;
import org.springframework.transaction.support.SimpleTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.ClassUtils;

/** Scenarios for state machines under the agent, and the service of their states. */
public final class Machines {

    private static final DataSource DATABASE = Databases.pool("orders");
    private static final Journal JOURNAL = new Journal(DATABASE);
    private static final ThreadPoolExecutor EXECUTOR = new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS,
            new LinkedBlockingQueue<>());
    private static final Set<String> DECLINED = ConcurrentHashMap.newKeySet();

    private static volatile Object engine;
    /** An object that the application shares with the engine. */
    private static final Item CART = new Item();

    /** A bean without {@code equals}. */
    public static class Item {
        public int count;
        public transient int discount;
    }

    /** JSON loses its field. */
    public static final class Opaque extends Item {
        private int hidden;
    }

    private static final class Declined extends RuntimeException {}

    /** Takes the kind of engine, and the files of its definitions. */
    static Object deploy(ApplicationContext beans, String... arguments) throws ReflectiveOperationException {
        allowOwnClasses();
        boolean isCompatible = arguments[0].equals("io.seata");
        BeanDefinitionBuilder config = arguments[0].equals("memory")
                ? BeanDefinitionBuilder.genericBeanDefinition(DefaultStateMachineConfig.class)
                : bean(DbStateMachineConfig.class, isCompatible).addPropertyValue("dataSource", DATABASE)
                        .addPropertyValue("applicationId", System.getProperty("driver.application"))
                        .addPropertyValue("txServiceGroup", "default_tx_group");
        GenericApplicationContext context = new GenericApplicationContext();
        context.registerBean("shop", Machines.class);
        context.registerBean("services", SagaServices.class);
        context.registerBean("accounts", Accounts.class, () -> FencedSagas.ACCOUNTS);
        context.registerBeanDefinition("config", config.addPropertyValue("resources", arguments[1])
                .addPropertyValue("sagaJsonParser", arguments[0].equals("jackson") ? "jackson" : "fastjson")
                .addPropertyValue("enableAsync", true).addPropertyValue("threadPoolExecutor", EXECUTOR)
                .getBeanDefinition());
        context.registerBeanDefinition("engine", bean(ProcessCtrlStateMachineEngine.class, isCompatible)
                .addPropertyReference("stateMachineConfig", "config").getBeanDefinition());
        context.refresh();
        engine = context.getBean("engine");
        if (!isCompatible) {
            new StateMachineEngineHolder().setStateMachineEngine(engine());
        }
        return "";
    }

    /** As the starter does for {@code seata.json.allowlist}, since 2.7. */
    private static void allowOwnClasses() throws ReflectiveOperationException {
        String name = "org.apache.seata.common.json.JsonAllowlistManager";
        if (ClassUtils.isPresent(name, null)) {
            Class<?> allowlist = Class.forName(name);
            allowlist.getMethod("loadUserAllowlist", String.class)
                    .invoke(allowlist.getMethod("getInstance").invoke(null), "driver.");
        }
    }

    private static BeanDefinitionBuilder bean(Class<?> type, boolean isCompatible) {
        return BeanDefinitionBuilder
                .genericBeanDefinition(isCompatible ? type.getName().replace("org.apache.", "io.") : type.getName());
    }

    private static StateMachineEngine engine() {
        return (StateMachineEngine) engine;
    }

    /** Takes the state machine, the order, and the name and kind of another parameter. The map is immutable. */
    static Object start(ApplicationContext beans, String... arguments) throws ReflectiveOperationException {
        return outcome(
                engine.getClass().getMethod("startWithBusinessKey", String.class, String.class, String.class, Map.class)
                        .invoke(engine, arguments[0], null, arguments[1],
                                parameters(arguments[1], arguments[2], value(arguments[3]))));
    }

    private static Map<String, Object> parameters(String order, String name, Object value) {
        Map<String, Object> parameters = new HashMap<>(Map.of("order", order));
        parameters.put("item", null);
        parameters.put("free", null);
        parameters.put(name, value);
        return Collections.unmodifiableMap(parameters);
    }

    /** Takes the account and the amount for the example, and starts it as the manual describes. */
    static Object startPayment(ApplicationContext beans, String... arguments) {
        return outcome(engine().start("pay", null, Map.of("sagaId", UUID.randomUUID().toString(), "account",
                arguments[0], "amount", Integer.valueOf(arguments[1]))));
    }

    /** Modifies a parameter before the first state runs. */
    static void startAndModify(ApplicationContext beans, String... order) {
        CompletableFuture<Void> modified = new CompletableFuture<>();
        EXECUTOR.execute(modified::join);
        try {
            Item item = new Item();
            item.count = 1;
            engine().startAsync("sale", null, parameters(order[0], "item", item), null);
            item.count = 2;
        } finally {
            modified.complete(null);
        }
    }

    static void startWithList(ApplicationContext beans, String... order) {
        engine().startAsync("sale", null, parameters(order[0], "item", new ArrayList<>(List.of("a", "b"))), null);
    }

    static Object startInLocalTransaction(ApplicationContext beans, String... order) {
        return new TransactionTemplate(new DataSourceTransactionManager(DATABASE))
                .execute(status -> engine().start("sale", null, Map.of("order", order[0])));
    }

    /** Returns what remains bound to the calling thread and to that of the executor. */
    static Object startAsync(ApplicationContext beans, String... order) throws Exception {
        StateMachineInstance instance = engine().startAsync("sale", null, parameters(order[0], "item", null), null);
        String bound;
        do {
            bound = EXECUTOR.submit(Machines::bound).get();
        } while (bound.equals(bound()) && EXECUTOR.submit(instance::isRunning).get());
        return bound() + " " + bound;
    }

    private static String bound() {
        return RootContext.getXID() + "/" + RootContext.unbindBranchType();
    }

    /** Takes the state machine, the tenant and the order. */
    static Object startForTenant(ApplicationContext beans, String... arguments) {
        return outcome(engine().start(arguments[0], arguments[1], parameters(arguments[2], "item", null)));
    }

    /** Returns the responses to both requests with which a server recovers an instance. */
    static Object recover(ApplicationContext beans, String... xid) throws Exception {
        return DefaultResourceManager.get().branchCommit(BranchType.SAGA, xid[0], -1, "", null).name() + " "
                + DefaultResourceManager.get().branchRollback(BranchType.SAGA, xid[0], -1, "", null).name();
    }

    static Object skip(ApplicationContext beans, String... xid) {
        return outcome(engine().skipAndForward(xid[0], null));
    }

    static Object forward(ApplicationContext beans, String... xid) {
        return outcome(engine().forward(xid[0], null));
    }

    /** Takes the xid, and optionally a replacement for the order. */
    static Object compensate(ApplicationContext beans, String... arguments) {
        return outcome(engine().compensate(arguments[0], arguments.length > 1 ? Map.of("order", arguments[1]) : null));
    }

    /** Like {@link #compensate}, in the scope of open-in-view. */
    static Object compensateInView(ApplicationContext beans, String... xid) {
        TransactionSynchronizationManager.bindResource(Machines.class,
                new EntityManagerHolder((EntityManager) Proxy.newProxyInstance(Machines.class.getClassLoader(),
                        new Class<?>[]{EntityManager.class}, (proxy, method, arguments) -> null)));
        try {
            return compensate(beans, xid);
        } finally {
            TransactionSynchronizationManager.unbindResource(Machines.class);
        }
    }

    /** Takes the id of the Saga, the account and the amount, and returns a decline as a string. */
    public String debit(String sagaId, String account, int amount) {
        return FencedSagas.ACCOUNTS.debit(sagaId, "Debit", account, amount) ? "OK" : "DECLINED";
    }

    public String debitWithFee(String sagaId, String account, int amount) {
        return FencedSagas.ACCOUNTS.debit(sagaId, "Debit", account, amount)
                && FencedSagas.ACCOUNTS.debit(sagaId, "Fee", account, 5) ? "OK" : "DECLINED";
    }

    public boolean refundAsDeposit(String sagaId, String step, String account, int amount) {
        return FencedSagas.ACCOUNTS.debit(sagaId, "Deposit", account, -amount);
    }

    public boolean debitWrongly(String mistake, String sagaId, String step, String account, int amount) {
        return FencedSagas.debitWrongly(mistake, sagaId, step, account, amount);
    }

    private static String outcome(Object instance) {
        BeanWrapperImpl properties = new BeanWrapperImpl(instance);
        return properties.getPropertyValue("status") + "/" + properties.getPropertyValue("compensationStatus") + " "
                + properties.getPropertyValue("exception");
    }

    private static Object value(String kind) {
        return switch (kind) {
            case "item" -> new Item();
            case "cart" -> {
                CART.count = 4;
                yield CART;
            }
            case "data" ->
                new ArrayList<>(List.of(10, Long.MAX_VALUE, new BigDecimal("100"), new BigDecimal("0.10"), new Item()));
            case "whole" -> new HashMap<>(Map.of("count", 2));
            case "decimal" -> BigDecimal.TEN;
            case "fraction" -> new HashMap<>(Map.of("count", new BigDecimal("2.5")));
            case "opaque" -> {
                Opaque opaque = new Opaque();
                opaque.hidden = 1;
                yield opaque;
            }
            case "transient" -> {
                Item item = new Item();
                item.discount = 1;
                yield item;
            }
            default -> kind;
        };
    }

    public String reserve(String order) {
        JOURNAL.record(order, "reserve");
        return order;
    }

    public boolean release(String order) {
        return JOURNAL.record(order, "release");
    }

    public boolean refund(String order) {
        return JOURNAL.record(order, "refund");
    }

    public boolean pay(String order, Item item) {
        return JOURNAL.record(order, "pay");
    }

    public Object text(String order, Item item) {
        return String.valueOf(pay(order, item));
    }

    public Object opaque(String order, Item item) {
        pay(order, item);
        return value("opaque");
    }

    public boolean modify(String order, Item item) {
        item.count++;
        return pay(order, item);
    }

    public boolean emptyCart(String order) {
        CART.count = 0;
        return true;
    }

    public boolean unserializable(String order, Item item) {
        pay(order, item);
        // It refers to this service.
        throw new IllegalStateException("planned failure") {
        };
    }

    public boolean decline(String order, Item item) {
        pay(order, item);
        throw new Declined();
    }

    public boolean verbose(String order, Item item) {
        pay(order, item);
        throw new IllegalStateException("x".repeat(90_000));
    }

    public boolean haltIfDoomed(String order) {
        if (Boolean.getBoolean("driver.doomed")) {
            Runtime.getRuntime().halt(1);
        }
        return refund(order);
    }

    public boolean discount(String order, Item item) {
        item.discount++;
        return pay(order, item);
    }

    public boolean count(String order, Item item) {
        return JOURNAL.record(order, "pay " + item.count);
    }

    public boolean print(String order, List<String> items) {
        return JOURNAL.record(order, "pay " + items);
    }

    public Boolean declineOnce(String order, Item item) {
        pay(order, item);
        return DECLINED.add(order) ? Boolean.FALSE : null;
    }

    public String reserveInChinese(String order) {
        return reserve(order) + "\u7968";
    }

    public boolean modifyAndFail(String order, Item item) {
        modify(order, item);
        throw new IllegalStateException("planned failure");
    }

    @Async
    public boolean later(String order, Item item) {
        return pay(order, item);
    }

    public boolean suspended(String order, Item item) {
        String xid = RootContext.unbind();
        try {
            return new TransactionTemplate(new DataSourceTransactionManager(DATABASE)).execute(status -> {
                TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void afterCompletion(int outcome) {
                        throw new IllegalStateException("planned failure");
                    }
                });
                return true;
            });
        } finally {
            RootContext.bind(xid);
        }
    }

    public boolean nested(String order, Item item) throws Exception {
        return Sessions.run(DATABASE, "begin", "savepoint s", "rollback to savepoint s", "commit").isEmpty();
    }

    public boolean marked(String order, Item item) {
        new SimpleTransactionStatus().setRollbackOnly();
        return true;
    }

    public boolean recovered(String order, Item item) {
        return new RetryTemplate().execute(attempt -> Integer.parseInt("unavailable") > 0, attempt -> true);
    }

    public boolean routed(String order, Item item) throws SQLException {
        IsolationLevelDataSourceRouter router = new IsolationLevelDataSourceRouter();
        router.setTargetDataSources(Map.of());
        router.setDefaultTargetDataSource(Databases.pool("orders"));
        router.afterPropertiesSet();
        router.getConnection().close();
        return pay(order, item);
    }

    public boolean error(String order, Item item) {
        pay(order, item);
        throw new AssertionError("planned error");
    }

    /** Hides the inherited method from the engine. */
    public boolean equals(String order) {
        return true;
    }

    public boolean primitive(String order, long amount) {
        return pay(order, null);
    }

    public boolean overloaded(String order) {
        return pay(order, null);
    }

    public boolean overloaded(String order, Item item) {
        return pay(order, item);
    }

    /** Changes the row as a recovery in another process does. */
    public boolean overtaken(String order, Item item) {
        claim(order);
        return pay(order, item);
    }

    public String reserveWhileClaimed(String order) {
        claim(order);
        return reserve(order);
    }

    private static void claim(String order) {
        new JdbcTemplate(DATABASE)
                .update("update seata_state_machine_inst set gmt_updated = '2020-01-01' where business_key = ?", order);
    }

    /** Outlasts the timeouts, and lets another thread ask for a compensation. */
    public boolean slow(String order, Item item) throws Exception {
        String xid = RootContext.getXID();
        overtaken(order, item);
        new JdbcTemplate(DATABASE)
                .update("update seata_state_inst set gmt_started = '2020-01-01' where machine_inst_id = ?", xid);
        try {
            EXECUTOR.submit(() -> engine().compensate(xid, null)).get();
            return true;
        } catch (ExecutionException e) {
            return JOURNAL.record(order, e.getMessage().contains("is still running") ? "still running" : "failure");
        }
    }
}
