package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Action;
import io.holdfast.api.Branch;
import io.holdfast.api.Compensate;
import io.holdfast.api.GlobalTransaction;
import io.holdfast.client.TransactionContext;
import io.holdfast.client.Workflow;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.stream.Stream;
import javax.sql.DataSource;
import kotlin.coroutines.Continuation;
import kotlin.jvm.functions.Function2;
import kotlinx.coroutines.BuildersKt;
import kotlinx.coroutines.CoroutineDispatcher;
import kotlinx.coroutines.CoroutineScope;
import kotlinx.coroutines.Dispatchers;
import kotlinx.coroutines.ExecutorsKt;
import org.aopalliance.intercept.MethodInterceptor;
import org.hibernate.Session;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.data.repository.Repository;
import org.springframework.http.HttpMethod;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.simple.SimpleJdbcCall;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionOperations;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.support.RestClientAdapter;
import org.springframework.web.service.annotation.HttpExchange;
import org.springframework.web.service.invoker.HttpServiceProxyFactory;

/** Start-up refuses effects on other threads for which a body or an operation waits, and accepts the harmless uses of threads. */
class AwaitedTasksTest {

    private static final String WRITE = "update stock set free = 100";

    @Branch("refills")
    interface Refills {
        @Action
        void refill(String item);

        @Compensate
        void revert(String item);
    }

    abstract static class Base {
        final JdbcTemplate db = new JdbcTemplate();

        public void revert(String item) {
            db.update(WRITE);
        }
    }

    static class WritesInAStream extends Base implements Refills {
        @Override
        public void refill(String item) {
            List.of(item).parallelStream().forEach(this::revertLater);
        }

        private void revertLater(String item) {
            db.update(WRITE, item);
        }
    }

    static class ReadsAfterAWrite extends Base implements Refills {
        @Override
        public void refill(String item) {
            revert(item);
            count(item);
        }

        void count(String item) {
            List.of(item).parallelStream().forEach(one -> db.queryForList("select free from stock"));
        }
    }

    static class ReadsBeforeAWrite extends Base implements Refills {
        @Override
        public void refill(String item) {
            List.of(item).parallelStream().forEach(one -> db.queryForList("select free from stock"));
            revert(item);
        }
    }

    static class ReadsBesideItsTransaction extends ReadsAfterAWrite {
        @Override
        @Transactional
        public void refill(String item) {
            super.refill(item);
        }
    }

    static class InvokesAll extends Base implements Refills {
        @Override
        public void refill(String item) {
            ForkJoinPool.commonPool().invokeAll(List.<Callable<Integer>>of(() -> db.update(WRITE)));
        }
    }

    static class InvokesAllOfAStream extends Base implements Refills {
        @Override
        public void refill(String item) {
            ForkJoinPool.commonPool()
                    .invokeAll(Stream.of(item).<Callable<Integer>>map(one -> () -> db.update(WRITE, one)).toList());
        }
    }

    static class WritesInACompletionService extends Base implements Refills {
        @Override
        public void refill(String item) {
            try {
                new ExecutorCompletionService<Integer>(ForkJoinPool.commonPool()).submit(() -> db.update(WRITE)).get();
            } catch (InterruptedException | ExecutionException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    @Entity
    static class Shelf {
        @Id
        long id;
        int free;

        @ElementCollection
        List<String> tags = new ArrayList<>();
        Place place = new Place();

        void refill() {
            free = 100;
        }

        List<String> getTags() {
            return tags;
        }

        Place getPlace() {
            return place;
        }
    }

    @Embeddable
    static class Place {
        int row;

        void setRow(int row) {
            this.row = row;
        }
    }

    abstract static class WithShelves extends Base implements Refills {
        final Shelves shelves = ProxyFactory.getProxy(Shelves.class, (MethodInterceptor) call -> null);
    }

    static class ChangesALoadedCollection extends WithShelves {
        @Override
        public void refill(String item) {
            CompletableFuture.supplyAsync(() -> shelves.findByItem(item)).join().getTags().add("full");
        }
    }

    static class ChangesALoadedPart extends WithShelves {
        @Override
        public void refill(String item) {
            CompletableFuture.supplyAsync(() -> shelves.findByItem(item)).join().getPlace().setRow(2);
        }
    }

    static class CopiesALoadedCollection extends WithShelves {
        @Override
        public void refill(String item) {
            List<String> tags = new ArrayList<>();
            tags.addAll(CompletableFuture.supplyAsync(() -> shelves.findByItem(item)).join().getTags());
            db.update(WRITE, tags);
        }
    }

    static class ChangesAnEntityInAFuture extends Base implements Refills {
        @Override
        public void refill(String item) {
            CompletableFuture.runAsync(
                    () -> TransactionOperations.withoutTransaction()
                            .executeWithoutResult(status -> new Shelf().refill()))
                    .join();
        }
    }

    interface Shelves extends Repository<Shelf, Long> {
        Shelf findByItem(String item);

        void save(Shelf shelf);
    }

    static class ChangesWhatAFutureHasLoaded extends WithShelves {
        @Override
        public void refill(String item) {
            CompletableFuture.supplyAsync(() -> shelves.findByItem(item)).join().refill();
        }
    }

    static class SavesWhatAFutureHasLoaded extends WithShelves {
        @Override
        public void refill(String item) {
            Shelf shelf = CompletableFuture.supplyAsync(() -> shelves.findByItem(item)).join();
            shelf.refill();
            shelves.save(shelf);
        }
    }

    static class WritesInAFuture extends Base implements Refills {
        @Override
        public void refill(String item) {
            CompletableFuture.runAsync(() -> db.update(WRITE), ForkJoinPool.commonPool()).join();
        }
    }

    static class WritesBesideAnAuditLog extends Base implements Refills {
        @Override
        public void refill(String item) {
            CompletableFuture.runAsync(() -> {
                TransactionContext.independently(() -> {
                    db.update(WRITE);
                });
                db.update(WRITE);
            }).join();
        }
    }

    static class WritesThroughAHelper extends Base implements Refills {
        @Override
        public void refill(String item) {
            Helpers.twice(() -> db.update(WRITE));
        }
    }

    static final class Helpers {
        static void twice(Runnable work) {
            onAnotherThread(work);
            onAnotherThread(work);
        }

        static void onAnotherThread(Runnable work) {
            CompletableFuture.runAsync(() -> work.run()).join();
        }
    }

    static class BodyWithAThread {
        final RestClient bank = RestClient.create();

        @GlobalTransaction
        public void order() throws InterruptedException {
            Thread payment = new Thread(() -> bank.post());
            payment.start();
            payment.join();
        }
    }

    static class ComputesInParallel extends Base implements Refills {
        @Override
        public void refill(String item) {
            List<Integer> sizes = List.of(item).parallelStream().map(one -> one.length()).toList();
            sizes.forEach(size -> db.update(WRITE));
            CompletableFuture.supplyAsync(() -> db.queryForList("select 1")).join();
            Helpers.twice(() -> db.queryForList("select 1"));
            sizes.stream().forEach(size -> db.update(WRITE));
        }
    }

    static class DetachesAWrite extends Base implements Refills {
        @Override
        public void refill(String item) {
            ForkJoinPool.commonPool().execute(() -> db.update(WRITE));
        }
    }

    static class Adapter {
        final RestClient bank = RestClient.create();
        final JdbcTemplate db = new JdbcTemplate();
        final Executor springExecutor = new SimpleAsyncTaskExecutor();

        CompletableFuture<?> pay() {
            return CompletableFuture.supplyAsync(() -> bank.post());
        }

        CompletableFuture<?> send(HttpMethod method) {
            return CompletableFuture.supplyAsync(() -> bank.method(method));
        }

        CompletableFuture<?> query() {
            return CompletableFuture.supplyAsync(() -> bank.method(HttpMethod.GET));
        }

        CompletableFuture<?> payOnASpringExecutor() {
            return CompletableFuture.supplyAsync(() -> bank.post(), springExecutor);
        }

        CompletableFuture<?> write() {
            return CompletableFuture.runAsync(() -> db.update(WRITE));
        }
    }

    record Facade(Adapter adapter) {
        CompletableFuture<?> refill() {
            return adapter.write();
        }
    }

    static class BodyWithAnAdapter {
        final Adapter adapter = new Adapter();

        @GlobalTransaction
        public void order() {
            adapter.pay().join();
        }
    }

    static class BodyWithItsOwnHelper extends Adapter {
        @GlobalTransaction
        public void order() {
            pay().join();
        }
    }

    static class BodyWithAWrappingHelper extends Adapter {
        @GlobalTransaction
        public void order() {
            start(() -> bank.post()).join();
        }

        private static CompletableFuture<?> start(Runnable task) {
            return CompletableFuture.runAsync(() -> task.run());
        }
    }

    static class BodyWithATransactionalTask {
        @GlobalTransaction
        public void order(ReservesAfterASharedStage other) {
            CompletableFuture.runAsync(() -> other.order()).join();
        }
    }

    record Refill(JdbcTemplate db) implements Callable<Integer> {
        @Override
        public Integer call() {
            return db.update(WRITE);
        }
    }

    static class BodyWithANamedTask extends Adapter {
        @GlobalTransaction
        public void order() throws ExecutionException, InterruptedException {
            ForkJoinPool.commonPool().submit(new Refill(db)).get();
        }
    }

    static class BodyWithNamedTasks extends Adapter {
        @GlobalTransaction
        public void order() {
            ForkJoinPool.commonPool().invokeAll(Stream.of(1, 2).map(number -> new Refill(db)).toList());
        }
    }

    static class BodyWithACopy {
        final DataSource database = Databases.fresh();

        @GlobalTransaction
        public void order() throws SQLException {
            database.getConnection().unwrap(PGConnection.class).getCopyAPI().copyIn("copy stock from stdin");
        }
    }

    static class BodyWithItsOwnCall {
        final DataSource database = Databases.fresh();

        @GlobalTransaction
        public void order() {
            new SimpleJdbcCall(database).withFunctionName("refill").executeFunction(Integer.class);
        }
    }

    static class BodyWithAPropagatingField {
        final RestClient bank = RestClient.create();
        final Executor executor = TransactionContext.propagating(ForkJoinPool.commonPool());

        @GlobalTransaction
        public void order() {
            pay().join();
        }

        private CompletableFuture<?> pay() {
            return CompletableFuture.supplyAsync(() -> bank.post(), executor);
        }
    }

    static class BodyWithAHibernateConnection {
        final Session session = ProxyFactory.getProxy(Session.class, (MethodInterceptor) call -> null);

        @GlobalTransaction
        public void order() {
            session.doWork(connection -> connection.createStatement().execute(WRITE));
        }
    }

    static class BodyWithItsOwnTemplate {
        final DataSource database = Databases.fresh();

        @GlobalTransaction
        public void order() {
            new JdbcTemplate(database).update(WRITE);
        }
    }

    static class BodyWithAnHttpMethod {
        final Adapter adapter = new Adapter();

        @GlobalTransaction
        public void order() {
            adapter.send(HttpMethod.POST).join();
        }
    }

    static class BodyThatLogsItsGid {
        final Adapter adapter = new Adapter();

        @GlobalTransaction
        public void order() {
            System.out.println(TransactionContext.current().gid());
            TransactionContext.propagating(() -> System.out.println("audit")).run();
            adapter.pay().join();
        }
    }

    interface Wallets {
        @HttpExchange(method = "POST", url = "/charge")
        void charge();
    }

    static class BodyWithADeclarativeClient {
        final Wallets wallets = HttpServiceProxyFactory.builderFor(RestClientAdapter.create(RestClient.create()))
                .build()
                .createClient(Wallets.class);

        @GlobalTransaction
        public void order() throws InterruptedException {
            Thread payment = new Thread(() -> wallets.charge());
            payment.start();
            payment.join();
        }
    }

    static class WritesThroughTwoAdapters extends Base implements Refills {
        final Facade facade = new Facade(new Adapter());

        @Override
        public void refill(String item) {
            facade.refill().join();
        }
    }

    static class HarmlessAdapters {
        final Adapter adapter = new Adapter();

        @GlobalTransaction
        public void carries() {
            adapter.payOnASpringExecutor().join();
        }

        @GlobalTransaction
        public void queries() {
            adapter.query().join();
            adapter.bank.method(HttpMethod.POST);
        }

        @GlobalTransaction
        public void detaches() {
            var unused = adapter.write();
        }
    }

    static class BodyWithAnExecutor {
        final JdbcTemplate db = new JdbcTemplate();

        @GlobalTransaction
        public void order() throws ExecutionException, InterruptedException {
            ForkJoinPool.commonPool().submit(() -> db.update(WRITE)).get();
        }
    }

    static class Prices {
        final Map<String, CompletableFuture<String>> pending = new ConcurrentHashMap<>();
        final Refills refills = new ComputesInParallel();

        CompletableFuture<String> cheapest() {
            return pending.computeIfAbsent("tea", CompletableFuture::completedFuture);
        }
    }

    static class ReservesInASharedStage extends Prices {
        @GlobalTransaction
        public void order() {
            cheapest().thenAccept(refills::refill).join();
        }
    }

    static class ReservesAfterASharedStage extends Prices {
        @GlobalTransaction
        public void order() {
            refills.refill(cheapest().thenApply(String::strip).join());
        }
    }

    static class ReservesOnALimitedDispatcher extends Prices {
        final CoroutineDispatcher limited = ExecutorsKt.from((Executor) Runnable::run)
                .limitedParallelism(1, "limited");

        @GlobalTransaction
        public Object order() throws InterruptedException {
            return BuildersKt.runBlocking(limited,
                    new Function2<CoroutineScope, Continuation<? super Object>, Object>() {
                        @Override
                        public Object invoke(CoroutineScope scope, Continuation<? super Object> next) {
                            refills.refill("tea");
                            return "";
                        }
                    });
        }
    }

    static class BodyWithACoroutine {
        final RestClient bank = RestClient.create();

        @GlobalTransaction
        public Object order() throws InterruptedException {
            return BuildersKt.runBlocking(Dispatchers.getIO(),
                    new Function2<CoroutineScope, Continuation<? super Object>, Object>() {
                        @Override
                        public Object invoke(CoroutineScope scope, Continuation<? super Object> next) {
                            return bank.post();
                        }
                    });
        }
    }

    static class BodyWithAStaticDispatcher {
        static final CoroutineDispatcher OWN = ExecutorsKt.from(Executors.newCachedThreadPool());
        final RestClient bank = RestClient.create();

        @GlobalTransaction
        public Object order() throws InterruptedException {
            return BuildersKt.runBlocking(OWN, (scope, next) -> bank.post());
        }
    }

    static class BodyWithAPropagatingDispatcher {
        static final CoroutineDispatcher OWN = ExecutorsKt
                .from(TransactionContext.propagating(ForkJoinPool.commonPool()));
        final RestClient bank = RestClient.create();

        @GlobalTransaction
        public Object order() throws InterruptedException {
            return BuildersKt.runBlocking(OWN, (scope, next) -> bank.post());
        }
    }

    static class HarmlessBodies {
        final RestClient bank = RestClient.create();
        final JdbcTemplate db = new JdbcTemplate();

        @GlobalTransaction
        public Object carries() throws InterruptedException {
            return BuildersKt.runBlocking(Dispatchers.getIO().plus(TransactionElement.current()),
                    (scope, next) -> bank.post());
        }

        @GlobalTransaction
        public Object reads() throws InterruptedException {
            return BuildersKt.runBlocking(Dispatchers.getIO(), (scope, next) -> bank.get());
        }

        @GlobalTransaction
        public void auditsThroughAHelper() {
            CompletableFuture.runAsync(() -> audit(() -> db.update(WRITE))).join();
        }

        private static void audit(Runnable entry) {
            TransactionContext.independently(entry);
        }

        @GlobalTransaction
        public void audits() {
            CompletableFuture.runAsync(() -> TransactionContext.independently(() -> {
                db.update(WRITE);
            })).join();
        }
    }

    static class BodyWithAConnection {
        final DataSource database = Databases.fresh();

        @GlobalTransaction
        public void order() throws SQLException {
            try (Connection connection = database.getConnection(); Statement sql = connection.createStatement()) {
                sql.executeUpdate(WRITE);
            }
        }
    }

    static class WritesOnItsOwnConnection extends Base implements Refills {
        final DataSource database = Databases.fresh();

        @Override
        public void refill(String item) {
            try (Connection connection = database.getConnection(); Statement sql = connection.createStatement()) {
                sql.executeUpdate(WRITE);
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    static class AlsoWritesAnAuditLog extends WritesOnItsOwnConnection {
        @Override
        public void refill(String item) {
            super.refill(item);
            TransactionContext.independently(() -> System.out.println(item));
        }
    }

    static class Wallet {
        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void debit() {
        }
    }

    static class StepWithItsOwnTransaction extends Base implements Refills {
        final Wallet wallet;

        StepWithItsOwnTransaction(Wallet wallet) {
            this.wallet = wallet;
        }

        @Override
        public void refill(String item) {
            Workflow.step("money", () -> wallet.debit());
        }
    }

    @EnableTransactionManagement(proxyTargetClass = true)
    static class Transactions {}

    private static ApplicationContextRunner application(Class<?> bean) {
        DataSource database = Databases.fresh();
        return Applications.with(HoldfastAutoConfiguration.class, JoiningAutoConfiguration.class)
                .withPropertyValues("holdfast.server=test").withBean(DataSource.class, () -> database)
                .withBean(PlatformTransactionManager.class, () -> new DataSourceTransactionManager(database))
                .withBean(bean);
    }

    @ParameterizedTest
    @ValueSource(classes = {WritesInAStream.class, ReadsAfterAWrite.class, WritesInAFuture.class, InvokesAll.class,
            InvokesAllOfAStream.class,
            WritesInACompletionService.class, ChangesAnEntityInAFuture.class,
            ChangesWhatAFutureHasLoaded.class, ChangesALoadedCollection.class, ChangesALoadedPart.class,
            WritesThroughAHelper.class, WritesBesideAnAuditLog.class,
            BodyWithAThread.class, BodyWithAnExecutor.class,
            BodyWithACoroutine.class, ReservesInASharedStage.class, ReservesOnALimitedDispatcher.class,
            BodyWithAStaticDispatcher.class, BodyWithAnAdapter.class,
            WritesThroughTwoAdapters.class, BodyWithAnHttpMethod.class, BodyThatLogsItsGid.class,
            BodyWithADeclarativeClient.class, BodyWithItsOwnHelper.class, BodyWithAWrappingHelper.class,
            BodyWithATransactionalTask.class, BodyWithANamedTask.class, BodyWithNamedTasks.class})
    void anAwaitedEffectIsRefused(Class<?> bean) {
        application(bean).run(context -> assertThat(context).getFailure().hasStackTraceContaining("[holdfast T12]")
                .hasStackTraceContaining(bean.getSimpleName()));
        application(bean).withPropertyValues("holdfast.checks=T12").run(context -> assertThat(context).hasNotFailed());
    }

    @ParameterizedTest
    @ValueSource(classes = {ComputesInParallel.class, ReservesAfterASharedStage.class, ReadsBeforeAWrite.class,
            ReadsBesideItsTransaction.class,
            DetachesAWrite.class, SavesWhatAFutureHasLoaded.class,
            HarmlessBodies.class, BodyWithAPropagatingDispatcher.class, HarmlessAdapters.class,
            CopiesALoadedCollection.class, BodyWithAPropagatingField.class})
    void otherUsesOfThreadsAreAccepted(Class<?> bean) {
        application(bean).run(context -> assertThat(context).hasNotFailed());
    }

    @ParameterizedTest
    @ValueSource(classes = {BodyWithAConnection.class, BodyWithAHibernateConnection.class,
            BodyWithItsOwnTemplate.class, BodyWithItsOwnCall.class, BodyWithACopy.class})
    void aBodyCannotWriteOnAConnectionOfItsOwn(Class<?> bean) {
        application(bean)
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("[holdfast T13]"));
    }

    @ParameterizedTest
    @ValueSource(classes = {WritesOnItsOwnConnection.class, AlsoWritesAnAuditLog.class})
    void neitherCanAnOperation(Class<?> bean) {
        application(bean)
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("[holdfast P10]"));
        application(bean).withPropertyValues("holdfast.checks=P10")
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void aStepCannotWriteInATransactionOfItsOwn() {
        ApplicationContextRunner application = application(StepWithItsOwnTransaction.class).withBean(Wallet.class)
                .withUserConfiguration(Transactions.class).withPropertyValues("holdfast.branches.refills.fence=steps");
        application.run(context -> assertThat(context).getFailure().hasStackTraceContaining("REQUIRES_NEW"));
        application.withPropertyValues("holdfast.checks=P03").run(context -> assertThat(context).hasNotFailed());
    }
}
