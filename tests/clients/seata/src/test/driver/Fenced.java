package driver;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.apache.seata.core.context.RootContext;
import org.apache.seata.core.model.BranchType;
import org.apache.seata.rm.tcc.api.BusinessActionContext;
import org.apache.seata.rm.tcc.api.BusinessActionContextParameter;
import org.apache.seata.rm.tcc.api.BusinessActionContextUtil;
import org.apache.seata.rm.tcc.api.LocalTCC;
import org.apache.seata.rm.tcc.api.TwoPhaseBusinessAction;
import org.apache.seata.tm.TransactionManagerHolder;
import org.springframework.aop.framework.Advised;
import org.springframework.context.ApplicationContext;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.retry.support.RetryTemplate;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalApplicationListener;
import org.springframework.transaction.interceptor.MatchAlwaysTransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionAttributeEditor;
import org.springframework.transaction.interceptor.TransactionInterceptor;
import org.springframework.transaction.support.SimpleTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.ClassUtils;
import org.springframework.web.client.RestTemplate;

/** A TCC action with the client's fence, and ways to configure that. */
@LocalTCC
public interface Fenced {

    AtomicReference<Runnable> NEXT_CONFIRM = new AtomicReference<>();
    AtomicReference<Runnable> NEXT_CANCEL = new AtomicReference<>();
    CompletableFuture<Object> LATE_ADDITION = new CompletableFuture<>();

    @TwoPhaseBusinessAction(name = "fenced", useTCCFence = true)
    boolean reserve(BooleanSupplier body);

    default void commit(BusinessActionContext context) {
        Optional.ofNullable(NEXT_CONFIRM.getAndSet(null)).ifPresent(Runnable::run);
        Optional.ofNullable(context.getActionContext("sql")).ifPresent(LATE_ADDITION::complete);
    }

    default void rollback(BusinessActionContext context) {
        Optional.ofNullable(NEXT_CANCEL.getAndSet(null)).ifPresent(Runnable::run);
    }

    @TwoPhaseBusinessAction(name = "misnamed", commitMethod = "pay", rollbackMethod = "refund", commitArgsClasses = String.class, rollbackArgsClasses = {})
    boolean misnamed(@BusinessActionContextParameter("amt") String amount);

    default void pay(@BusinessActionContextParameter("amount") String amount) {
    }

    default void refund() {
    }

    @TwoPhaseBusinessAction(name = "widened", commitMethod = "keep", rollbackMethod = "forget", commitArgsClasses = Object.class, rollbackArgsClasses = {})
    boolean widened(@BusinessActionContextParameter("hash") byte[] hash);

    default void keep(@BusinessActionContextParameter("hash") Object hash) {
    }

    default void forget() {
    }

    static Object callWidened(ApplicationContext beans, String... none) {
        return beans.getBean(Fenced.class).widened(new byte[]{1});
    }

    static Object callMisnamed(ApplicationContext beans, String... none) {
        return beans.getBean(Fenced.class).misnamed("1");
    }

    static void configure(DataSource source, TransactionTemplate transactions) throws Exception {
        String current = "org.apache.seata.rm.fence.SpringFenceHandler";
        Class<?> handler = Class
                .forName(ClassUtils.isPresent(current, null) ? current : "io.seata.rm.tcc.TCCFenceHandler");
        handler.getMethod("setDataSource", DataSource.class).invoke(null, source);
        handler.getMethod("setTransactionTemplate", TransactionTemplate.class).invoke(null, transactions);
    }

    /** Runs the statements in a Try. */
    static Object execute(ApplicationContext beans, String... statements) throws Exception {
        DataSource pool = Databases.pool("orders");
        configure(pool, new TransactionTemplate(new DataSourceTransactionManager(pool)));
        return beans.getBean(Fenced.class).reserve(() -> {
            Stream.of(statements).forEach(new JdbcTemplate(pool)::execute);
            return true;
        });
    }

    /** Takes an account, to which the first attempt of the Cancel passes a compensation of the Saga fence. */
    static Object compensating(ApplicationContext beans, String... account) throws Exception {
        NEXT_CANCEL.set(() -> FencedSagas.ACCOUNTS.refund(account[0], "cancel", account[0], 10));
        return execute(beans);
    }

    /** Takes the statement of a Try that stalls after its registration, and whether it is cancelled meanwhile. */
    static Object stalled(ApplicationContext beans, String... arguments) throws Exception {
        DataSource pool = Databases.pool("orders");
        String xid = RootContext.getXID();
        AtomicBoolean stalls = new AtomicBoolean();
        DataSource stalling = new DelegatingDataSource(pool) {
            @Override
            public Connection getConnection() throws SQLException {
                if (BusinessActionContextUtil.getContext() != null && stalls.getAndSet(false)) {
                    new CompletableFuture<>().completeOnTimeout("", 2_100, TimeUnit.MILLISECONDS).join();
                    if (arguments[1].equals("cancelled")) {
                        cancelAndCleanUp(xid, pool);
                    }
                }
                return super.getConnection();
            }
        };
        configure(stalling, new TransactionTemplate(new DataSourceTransactionManager(stalling)));
        stalls.set(true);
        return beans.getBean(Fenced.class).reserve(() -> new JdbcTemplate(stalling).update(arguments[0]) == 1);
    }

    private static void cancelAndCleanUp(String xid, DataSource pool) {
        FutureTask<Integer> cleanup = new FutureTask<>(() -> {
            TransactionManagerHolder.get().rollback(xid);
            return new JdbcTemplate(pool).update("delete from tcc_fence_log where xid = ? and status = 4", xid);
        });
        // The agent does not follow a delayed task.
        CompletableFuture.runAsync(cleanup, CompletableFuture.delayedExecutor(1, TimeUnit.MILLISECONDS)).join();
    }

    /** Runs the first statement in a Try, and the others in the first attempt of its Confirm. */
    static Object confirming(ApplicationContext beans, String... statements) throws Exception {
        DataSource pool = Databases.pool("orders");
        configure(pool, new TransactionTemplate(new DataSourceTransactionManager(pool)));
        NEXT_CONFIRM.set(() -> {
            Optional.ofNullable(System.getProperty("driver.repeatedConfirm"))
                    .ifPresent(sql -> NEXT_CONFIRM.set(() -> new JdbcTemplate(pool).update(sql)));
            for (String sql : List.of(statements).subList(1, statements.length)) {
                try {
                    new JdbcTemplate(pool).execute(sql);
                } catch (DataAccessException e) {
                    if (!sql.endsWith("/* caught */")) {
                        throw e;
                    }
                }
            }
        });
        return beans.getBean(Fenced.class).reserve(() -> new JdbcTemplate(pool).update(statements[0]) == 1);
    }

    /** Takes a URL, which the first attempt of a Confirm posts to without checking the status, and the statements of each attempt. */
    static Object confirmingBlindly(ApplicationContext beans, String... arguments) throws Exception {
        DataSource pool = Databases.pool("orders");
        configure(pool, new TransactionTemplate(new DataSourceTransactionManager(pool)));
        Runnable write = () -> Stream.of(arguments).skip(1).forEach(new JdbcTemplate(pool)::update);
        NEXT_CONFIRM.set(() -> {
            NEXT_CONFIRM.set(write);
            write.run();
            HttpClient.newHttpClient().sendAsync(
                    HttpRequest.newBuilder(URI.create(arguments[0])).POST(HttpRequest.BodyPublishers.noBody()).build(),
                    HttpResponse.BodyHandlers.discarding()).join();
        });
        return beans.getBean(Fenced.class).reserve(() -> true);
    }

    /** Takes a URL for a task or a route of {@link Handoffs}, whose failure the first attempt of a Confirm ignores, and the statement of each attempt. */
    static Object confirmingAlong(ApplicationContext beans, String... arguments) throws Exception {
        DataSource pool = Databases.pool("orders");
        configure(pool, new TransactionTemplate(new DataSourceTransactionManager(pool)));
        Runnable write = () -> new JdbcTemplate(pool).update(arguments[1]);
        NEXT_CONFIRM.set(() -> {
            NEXT_CONFIRM.set(write);
            write.run();
            if (arguments[0].startsWith("http")) {
                CompletableFuture.runAsync(() -> new RestTemplate().postForObject(arguments[0], "", String.class))
                        .exceptionally(failure -> null).join();
            } else {
                Handoffs.run(beans, arguments[0], "");
            }
        });
        return beans.getBean(Fenced.class).reserve(() -> true);
    }

    /** Like {@link #onConnection}, for a Try that has to reserve something. */
    static Object reserving(ApplicationContext beans, String... steps) throws Exception {
        String waiver = System.setProperty("holdfast.agent.actionsWithEmptyTry", "");
        try {
            return onConnection(beans, steps);
        } finally {
            System.setProperty("holdfast.agent.actionsWithEmptyTry", waiver);
        }
    }

    /** Runs the statement in an inner transaction of a Try, which catches its failure and is not marked for rollback. */
    static Object withFallback(ApplicationContext beans, String... statement) throws Exception {
        DataSource pool = Databases.pool("orders");
        DataSourceTransactionManager manager = new DataSourceTransactionManager(pool);
        manager.setGlobalRollbackOnParticipationFailure(false);
        configure(pool, new TransactionTemplate(manager));
        return beans.getBean(Fenced.class).reserve(() -> {
            try {
                return new TransactionTemplate(manager).execute(status -> {
                    new JdbcTemplate(pool).execute(statement[0]);
                    throw new ArithmeticException("insufficient funds");
                });
            } catch (ArithmeticException e) {
                return true;
            }
        });
    }

    /** Runs the statement in an XA transaction that a Confirm begins. Returns the error of its first attempt. */
    static Object transferInConfirm(ApplicationContext beans, String... statement) throws Exception {
        DataSource pool = Databases.pool("orders");
        configure(pool, new TransactionTemplate(new DataSourceTransactionManager(pool)));
        TransactionTemplate suspended = new TransactionTemplate(new DataSourceTransactionManager(pool));
        suspended.setPropagationBehavior(TransactionDefinition.PROPAGATION_NOT_SUPPORTED);
        CompletableFuture<String> errors = new CompletableFuture<>();
        Runnable transfer = () -> {
            try {
                errors.complete(beans.getBean(Boundaries.class)
                        .transactional(() -> Sessions.proxied(beans, statement).toString()));
            } catch (Exception e) {
                errors.complete(e + " " + e.getCause());
            }
        };
        NEXT_CONFIRM.set(() -> suspended.executeWithoutResult(status -> transfer.run()));
        beans.getBean(Boundaries.class)
                .transactional(() -> String.valueOf(beans.getBean(Fenced.class).reserve(() -> true)));
        return errors.get(1, TimeUnit.MINUTES);
    }

    /** Runs the steps of {@link Sessions} on the connection of a Try. */
    static Object onConnection(ApplicationContext beans, String... steps) throws Exception {
        DataSource pool = Databases.pool("orders");
        configure(pool, new TransactionTemplate(new DataSourceTransactionManager(pool)));
        return beans.getBean(Fenced.class).reserve(() -> {
            try {
                return Sessions.run(new TransactionAwareDataSourceProxy(pool), steps) != null;
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        });
    }

    /** Takes a branch type and a statement, which a task of a Try runs after it has bound the xid. */
    static Object inBoundTask(ApplicationContext beans, String... arguments) throws Exception {
        DataSource source = beans.getBean(Databases.class).source("orders");
        configure(source, new TransactionTemplate(new DataSourceTransactionManager(source)));
        String xid = RootContext.getXID();
        return beans.getBean(Fenced.class).reserve(() -> CompletableFuture.supplyAsync(() -> {
            RootContext.bind(xid);
            RootContext.bindBranchType(BranchType.valueOf(arguments[0]));
            return new JdbcTemplate(source).update(arguments[1]) > 0;
        }, task -> new Thread(task).start()).join());
    }

    /** Takes a statement, which an unrelated stage runs when a Try completes its future. */
    static Object inSharedStage(ApplicationContext beans, String... statement) throws Exception {
        DataSource source = beans.getBean(Databases.class).source("orders");
        configure(source, new TransactionTemplate(new DataSourceTransactionManager(source)));
        String xid = RootContext.unbind();
        CompletableFuture<String> shared = new CompletableFuture<>();
        CompletableFuture<Integer> stage = shared.thenApply(new JdbcTemplate(source)::update);
        RootContext.bind(xid);
        return beans.getBean(Fenced.class).reserve(() -> shared.complete(statement[0]) && stage.join() > 0);
    }

    /** Takes a URL, and whether a POST to it is plain, has the header, is suspended or is in a task. Both a Try and its Confirm send it. */
    static Object post(ApplicationContext beans, String... arguments) throws Exception {
        DataSource pool = Databases.pool("orders");
        configure(pool, new TransactionTemplate(new DataSourceTransactionManager(pool)));
        String xid = RootContext.getXID();
        HttpRequest request = HttpRequest.newBuilder(URI.create(arguments[0]))
                .header(arguments[1].equals("header") ? "TX_XID" : "Other", xid)
                .POST(HttpRequest.BodyPublishers.noBody()).build();
        Runnable send = () -> {
            try {
                HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.discarding());
            } catch (IOException | InterruptedException e) {
                throw new IllegalStateException(e);
            }
        };
        return beans.getBean(Fenced.class).reserve(() -> {
            switch (arguments[1]) {
                case "task" -> CompletableFuture.runAsync(send).join();
                case "suspended" -> {
                    RootContext.unbind();
                    send.run();
                    RootContext.bind(xid);
                }
                default -> send.run();
            }
            NEXT_CONFIRM.set(send);
            return true;
        });
    }

    /** Runs {@link Mappings} in a Try, which then declines. */
    static Object mapped(ApplicationContext beans, String... arguments) throws Exception {
        DataSource source = beans.getBean(Databases.class).source("orders");
        configure(source, new TransactionTemplate(new DataSourceTransactionManager(source)));
        FutureTask<Object> steps = new FutureTask<>(() -> Mappings.run(beans, arguments));
        new FutureTask<>(() -> beans.getBean(Fenced.class).reserve(() -> {
            steps.run();
            return false;
        })).run();
        return steps.get(0, TimeUnit.SECONDS);
    }

    /** Runs one step of {@link Mappings} directly in a Try, which then succeeds. */
    static Object mappedStep(ApplicationContext beans, String... arguments) throws Exception {
        DataSource source = beans.getBean(Databases.class).source("orders");
        configure(source, new TransactionTemplate(new DataSourceTransactionManager(source)));
        Mappings mappings = Mappings.of(beans);
        FutureTask<Object> step = new FutureTask<>(() -> mappings.step(arguments[1], arguments[0]));
        beans.getBean(Fenced.class).reserve(() -> {
            step.run();
            return true;
        });
        return step.get(0, TimeUnit.SECONDS);
    }

    /** Takes an account and the steps of each local transaction of a Try; see {@link Entities}. Returns the last result. */
    static Object merge(ApplicationContext beans, String... arguments) throws Exception {
        Entities entities = Entities.of(beans);
        configure(beans.getBean(Databases.class).source("orders"), entities.local);
        AtomicReference<String> result = new AtomicReference<>();
        beans.getBean(Fenced.class).reserve(() -> {
            Stream.of(arguments).skip(1).forEach(steps -> result.set(entities.inTransaction(arguments[0], steps, "")));
            return true;
        });
        return result.get();
    }

    /** Takes an account, the steps of both the Try and the Confirm, the attributes of their transactions, and any later steps. */
    static Object declared(ApplicationContext beans, String... arguments) throws Exception {
        Entities entities = Entities.of(beans);
        configure(beans.getBean(Databases.class).source("orders"), entities.local);
        TransactionAttributeEditor attributes = new TransactionAttributeEditor();
        attributes.setAsText(arguments[2]);
        Predicate<String> work = method -> {
            TransactionTemplate declared = new TransactionTemplate(entities.local.getTransactionManager(),
                    (TransactionDefinition) attributes.getValue());
            declared.setName(ClassUtils
                    .getQualifiedMethodName(ClassUtils.getMethod(Fenced.class, method, (Class<?>[]) null), Bean.class));
            declared.execute(status -> entities.inTransaction(arguments[0], arguments[1], ""));
            Stream.of(arguments).skip(3).forEach(steps -> entities.inTransaction(arguments[0], steps, ""));
            return true;
        };
        beans.getBean(Fenced.class).reserve(() -> work.test("reserve"));
        NEXT_CONFIRM.set(() -> work.test("commit"));
        return "";
    }

    /** Takes the behavior of an aspect between the fence and its Try, an account, and the steps of the Try. */
    static Object advised(ApplicationContext beans, String... arguments) throws Exception {
        Entities entities = Entities.of(beans);
        configure(beans.getBean(Databases.class).source("orders"), entities.local);
        MethodInterceptor transaction = new TransactionInterceptor(
                (TransactionManager) entities.local.getTransactionManager(),
                new MatchAlwaysTransactionAttributeSource());
        MethodInterceptor aspect = call -> {
            try {
                return switch (arguments[0]) {
                    case "skip" -> true;
                    case "catchCommit" -> transaction.invoke(call);
                    default -> call.proceed();
                };
            } catch (RuntimeException e) {
                return true;
            }
        };
        Fenced action = beans.getBean(Fenced.class);
        ((Advised) action).addAdvice(aspect);
        try {
            return action.reserve(() -> {
                entities.inTransaction(arguments[1], arguments[2], "");
                if (arguments[0].equals("catch")) {
                    throw new IllegalStateException("the Try has failed after a write");
                }
                return true;
            });
        } finally {
            ((Advised) action).removeAdvice(aspect);
        }
    }

    static Object runWithPartialFence(ApplicationContext beans, String... arguments) throws Exception {
        return runWith("actionsWithPartialFence", beans, arguments);
    }

    static Object runOnDefaultTarget(ApplicationContext beans, String... arguments) throws Exception {
        return runWith("actionsOnDefaultTarget", beans, arguments);
    }

    private static Object runWith(String waiver, ApplicationContext beans, String... arguments) throws Exception {
        System.setProperty("holdfast.agent." + waiver, "fenced");
        try {
            return run(beans, arguments);
        } finally {
            System.clearProperty("holdfast.agent." + waiver);
        }
    }

    /** Like Spring Data's {@code ChainedTransactionManager}. */
    static TransactionTemplate chain(TransactionTemplate first, TransactionTemplate second) {
        return new TransactionTemplate(new PlatformTransactionManager() {
            private TransactionStatus inner;

            @Override
            public TransactionStatus getTransaction(TransactionDefinition definition) {
                TransactionStatus outer = first.getTransactionManager().getTransaction(definition);
                inner = second.getTransactionManager().getTransaction(definition);
                return outer;
            }

            @Override
            public void commit(TransactionStatus outer) {
                second.getTransactionManager().commit(inner);
                first.getTransactionManager().commit(outer);
            }

            @Override
            public void rollback(TransactionStatus outer) {
                second.getTransactionManager().rollback(inner);
                first.getTransactionManager().rollback(outer);
            }
        });
    }

    static Object run(ApplicationContext beans, String... arguments) throws Exception {
        String variant = arguments[0];
        ThreadLocal<String> tenant = new ThreadLocal<>();
        AbstractRoutingDataSource router = new AbstractRoutingDataSource() {
            @Override
            protected Object determineCurrentLookupKey() {
                return tenant.get();
            }
        };
        DataSource pool = Databases.pool(variant.equals("keyless") ? "billing" : "orders");
        router.setTargetDataSources(Map.of("routedElsewhere", pool));
        router.setDefaultTargetDataSource(variant.equals("routedElsewhere") ? Databases.pool("billing") : pool);
        router.afterPropertiesSet();
        DataSource source = variant.matches("routed(Elsewhere)?") ? router : pool;
        TransactionTemplate own = new TransactionTemplate(new DataSourceTransactionManager(source));
        TransactionTemplate other = new TransactionTemplate(
                new DataSourceTransactionManager(Databases.pool("billing")));

        configure(source, variant.equals("foreign") ? other : variant.equals("chained") ? chain(own, other) : own);
        tenant.set(variant);
        JdbcTemplate database = new JdbcTemplate(
                variant.equals("ownConnection") ? new DelegatingDataSource(source) : source);
        BooleanSupplier work = () -> {
            if (variant.equals("listener")) {
                TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void afterCompletion(int outcome) {
                        new JdbcTemplate(new DelegatingDataSource(source)).update(arguments[1]);
                        throw new IllegalStateException("the listener has failed after its write");
                    }
                });
            }
            if (variant.equals("routedRead")) {
                new JdbcTemplate(router).execute("select 1");
            }
            if (variant.equals("uncommitted")) {
                own.setIsolationLevel(TransactionTemplate.ISOLATION_READ_UNCOMMITTED);
            }
            if (variant.equals("task")) {
                CompletableFuture.runAsync(() -> database.update(arguments[1])).join();
            }
            if (variant.equals("latePut")) {
                TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void beforeCommit(boolean isReadOnly) {
                        BusinessActionContextUtil.getContext().getActionContext().put("sql", arguments[1]);
                    }
                });
            }
            if (variant.equals("afterCommit")) {
                TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void afterCommit() {
                        throw new IllegalStateException("the callback has failed");
                    }
                });
            }
            if (variant.startsWith("AFTER_") || variant.startsWith("BEFORE_")) {
                TransactionalApplicationListener.<String>forPayload(TransactionPhase.valueOf(variant), event -> {
                }).onApplicationEvent(new PayloadApplicationEvent<>(beans, variant));
            }
            if (variant.equals("marked")) {
                new SimpleTransactionStatus().setRollbackOnly();
            }
            if (variant.equals("recovered")) {
                new RetryTemplate().execute(attempt -> Integer.parseInt(variant), attempt -> 0);
            }
            if (variant.equals("unlocked")) {
                String waiver = System.setProperty("holdfast.agent.unlockedTables", "");
                try {
                    database.queryForList("select count(*) from account");
                    database.queryForList("select id from account where id = '' for update");
                    database.update(arguments[1]);
                } finally {
                    System.setProperty("holdfast.agent.unlockedTables", waiver);
                }
            }
            if (variant.equals("precheck")) {
                database.queryForList("select count(*) from account");
            }
            own.execute(status -> database.queryForList("select id from account where id = '' for update"));
            if (variant.equals("serializable")) {
                own.setIsolationLevel(TransactionTemplate.ISOLATION_SERIALIZABLE);
            }
            (variant.equals("uncovered") ? other : own).execute(status -> database.update(arguments[1]));
            if (variant.equals("earlyCommit")) {
                database.execute((ConnectionCallback<?>) connection -> {
                    connection.commit();
                    return null;
                });
            }
            if (variant.equals("aborted")) {
                Declarations.discard(() -> database.execute("select 1 / 0"));
            }
            return !variant.equals("declined");
        };
        if (arguments.length == 2) {
            beans.getBean(Declarations.Bean.class).required(() -> beans.getBean(Fenced.class).reserve(work));
            return variant.equals("latePut") ? LATE_ADDITION.join() : "";
        }
        CompletableFuture<Void> confirm = new CompletableFuture<>();
        CompletableFuture<Void> outcome = confirm.thenRun(work::getAsBoolean);
        NEXT_CONFIRM.set(() -> {
            confirm.complete(null);
            outcome.join();
        });
        beans.getBean(Declarations.Bean.class).required(() -> beans.getBean(Fenced.class).reserve(() -> true));
        return outcome.handle((none, failure) -> String.valueOf(failure)).join();
    }

    class Bean implements Fenced {

        public Bean(Journal journal) {
        }

        @Override
        public boolean widened(byte[] hash) {
            return true;
        }

        @Override
        public boolean misnamed(String amount) {
            return true;
        }

        @Override
        public boolean reserve(BooleanSupplier body) {
            return body.getAsBoolean();
        }
    }
}
