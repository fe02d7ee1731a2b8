package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.api.Branch;
import io.holdfast.api.Cancel;
import io.holdfast.api.Confirm;
import io.holdfast.api.GlobalTransaction;
import io.holdfast.api.Try;
import io.holdfast.client.Holdfast;
import io.holdfast.client.Outcome;
import io.holdfast.client.TransactionContext;
import io.holdfast.processor.internal.LoadedClassChecker;
import io.holdfast.spring.internal.propagation.JoinedRetryOperations;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import javax.sql.DataSource;
import kotlin.ResultKt;
import kotlin.coroutines.Continuation;
import kotlin.coroutines.CoroutineContext;
import kotlin.coroutines.EmptyCoroutineContext;
import kotlinx.coroutines.BuildersKt;
import kotlinx.coroutines.CoroutineStart;
import kotlinx.coroutines.Dispatchers;
import kotlinx.coroutines.flow.FlowKt;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.retry.annotation.EnableRetry;
import org.springframework.retry.annotation.Retryable;
import org.springframework.retry.support.RetryTemplate;
import org.springframework.security.concurrent.DelegatingSecurityContextExecutor;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Coroutines, lazy values, wrapped failures and subscriptions stay in their transaction, or are refused. */
class KotlinAndReactorTest {

    private static final Tickets TICKETS = new Tickets();
    private static final AnnotationConfigApplicationContext CONTEXT = new AnnotationConfigApplicationContext();

    static class Orders {
        @GlobalTransaction
        public Object order(Supplier<Object> body) {
            return body.get();
        }

        @Retryable
        public Mono<String> guarded(Mono<String> work) {
            return work;
        }
    }

    static class Suspending {
        @GlobalTransaction
        public Object order(Continuation<String> continuation) {
            return "done";
        }
    }

    @Branch("wildcards")
    interface Wildcards {
        @Try
        List<String> hold(String seat);

        @Confirm
        void sell(List<? extends String> seats);

        @Cancel
        void free(String seat);
    }

    @Configuration(proxyBeanMethods = false)
    @EnableRetry
    static class Application {
        @Bean
        DataSource db() {
            return Databases.fresh();
        }

        @Bean
        Ticket ticket() {
            return TICKETS;
        }

        @Bean
        Orders orders() {
            return new Orders();
        }

        @Bean
        RetryTemplate template() {
            return new RetryTemplate();
        }

        @Bean
        Executor secured() {
            return new DelegatingSecurityContextExecutor(ForkJoinPool.commonPool());
        }
    }

    @BeforeAll
    static void start() {
        CONTEXT.getEnvironment().getPropertySources()
                .remove(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME);
        TestPropertyValues.of("holdfast.server=embedded").applyTo(CONTEXT);
        CONTEXT.register(Application.class, HoldfastAutoConfiguration.class, JoiningAutoConfiguration.class);
        CONTEXT.refresh();
    }

    @AfterAll
    static void stop() {
        CONTEXT.close();
    }

    private static <T> Outcome<T> inTransaction(Callable<T> body) {
        return CONTEXT.getBean(Holdfast.class).tcc().call(body);
    }

    private static String hold(String seat) {
        CONTEXT.getBean(Ticket.class).hold(seat);
        return seat;
    }

    private static String gid() {
        return TransactionContext.current().gid();
    }

    private static <T> T runBlocking(CoroutineContext context, Supplier<T> code) throws InterruptedException {
        return BuildersKt.runBlocking(context, (scope, continuation) -> code.get());
    }

    @Test
    void aFailedResultCancelsAndIsReturned() {
        Object failure = ResultKt.createFailure(new IllegalStateException("no receipt"));
        assertThat(CONTEXT.getBean(Orders.class).order(() -> {
            hold("a");
            return failure;
        })).isSameAs(failure);
        assertThat(TICKETS.next(2)).containsExactly("hold a", "free a");
    }

    @Test
    void aLazyValueCancels() {
        assertThatThrownBy(inTransaction(() -> FlowKt.flowOf(hold("b")))::get).hasMessageContaining("T07");
        assertThat(TICKETS.next(2)).containsExactly("hold b", "free b");
    }

    @Test
    void aSuspendingTransactionIsRefused() {
        assertThatThrownBy(() -> CONTEXT.getAutowireCapableBeanFactory().createBean(Suspending.class))
                .hasStackTraceContaining("Remove suspend");
    }

    @Test
    void wildcardsDoNotChangeAPayload() {
        assertThat(new LoadedClassChecker("").check(Wildcards.class)).isEmpty();
        assertThat(CONTEXT.getBean(Holdfast.class).branch(Wildcards.class)).isNotNull();
    }

    @Test
    void aSecondSubscriptionCannotReserveTwice() {
        AtomicInteger attempts = new AtomicInteger();
        Mono<String> work = Mono.fromCallable(() -> hold("c")).subscribeOn(Schedulers.boundedElastic())
                .filter(seat -> attempts.incrementAndGet() > 1).single();
        assertThat(inTransaction(() -> CONTEXT.getBean(Orders.class).guarded(work).retry(1).block()))
                .isInstanceOf(Outcome.Cancelled.class);
        assertThat(TICKETS.next(4)).containsExactly("hold c", "hold c", "free c", "free c");
    }

    @Test
    void aSubscriptionThatHasReservedNothingMayBeRetried() {
        AtomicInteger attempts = new AtomicInteger();
        Mono<String> work = Mono.just("d").filter(seat -> attempts.incrementAndGet() > 1).single()
                .publishOn(Schedulers.boundedElastic()).map(KotlinAndReactorTest::hold);
        inTransaction(() -> CONTEXT.getBean(Orders.class).guarded(work).retry(1).block()).get();
        assertThat(TICKETS.next(2)).containsExactly("hold d", "sell d");
    }

    @Test
    void aRetryTemplateCannotReserveTwice() {
        assertThat(inTransaction(() -> CONTEXT.getBean(RetryTemplate.class).execute(retry -> {
            hold("e");
            if (retry.getRetryCount() == 0) {
                throw new IllegalStateException("no receipt");
            }
            return "done";
        }))).isInstanceOf(Outcome.Cancelled.class);
        assertThat(TICKETS.next(4)).containsExactly("hold e", "hold e", "free e", "free e");
    }

    /** Has the shape of the template of Spring Framework 7. */
    static class Template {
        public void invoke(Runnable code) {
            code.run();
            code.run();
        }
    }

    @Test
    void aTemplateOfTheFrameworkCannotReserveTwice() {
        Template template = (Template) JoinedRetryOperations.joining(new Template());
        assertThat(CONTEXT.getBean(Holdfast.class).tcc().run(() -> template.invoke(() -> hold("f"))))
                .isInstanceOf(Outcome.Cancelled.class);
        assertThat(TICKETS.next(4)).containsExactly("hold f", "hold f", "free f", "free f");
    }

    @Test
    void theElementAndASecuredExecutorCarryTheTransaction() {
        Outcome<List<String>> outcome = inTransaction(() -> List.of(
                runBlocking(Dispatchers.getIO().plus(TransactionElement.current()), KotlinAndReactorTest::gid),
                CompletableFuture.supplyAsync(KotlinAndReactorTest::gid, CONTEXT.getBean(Executor.class)).get()));
        assertThat(outcome.get()).containsOnly(outcome.gid());
    }

    @Test
    void aNestedEventLoopRunsNoUnrelatedCoroutine() throws InterruptedException {
        CompletableFuture<String> unrelated = new CompletableFuture<>();
        Outcome<String> first = BuildersKt.runBlocking(EmptyCoroutineContext.INSTANCE, (scope, outer) -> {
            BuildersKt.launch(scope, EmptyCoroutineContext.INSTANCE, CoroutineStart.DEFAULT,
                    (inner, continuation) -> unrelated.complete(inTransaction(KotlinAndReactorTest::gid).get()));
            return inTransaction(() -> runBlocking(EmptyCoroutineContext.INSTANCE, KotlinAndReactorTest::gid));
        });
        assertThat(unrelated.join()).isNotEqualTo(first.get());
    }
}
