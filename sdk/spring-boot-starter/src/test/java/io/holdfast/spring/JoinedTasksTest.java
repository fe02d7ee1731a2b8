package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.Holdfast;
import io.holdfast.client.Outcome;
import io.holdfast.client.TransactionContext;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.task.AsyncTaskExecutor;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.core.task.TaskDecorator;
import org.springframework.core.task.support.TaskExecutorAdapter;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.AsyncConfigurer;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.security.authentication.TestingAuthenticationToken;
import org.springframework.security.core.context.SecurityContextHolder;

/** Executors that an application makes itself run tasks in its transactions, and keep their decorators. */
class JoinedTasksTest {

    /** What many applications have to carry the ids of their logs. */
    static final class Counting implements TaskDecorator {
        private final AtomicInteger tasks = new AtomicInteger();

        @Override
        public Runnable decorate(Runnable task) {
            tasks.incrementAndGet();
            return task;
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Application {
        @Bean
        Counting counting() {
            return new Counting();
        }

        @Bean
        ThreadPoolTaskExecutor mails(Counting counting) {
            ThreadPoolTaskExecutor executor = new ThreadPoolTaskExecutor();
            executor.setTaskDecorator(counting);
            return executor;
        }

        @Bean
        ThreadPoolExecutor pool() {
            return new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>());
        }

        @Bean
        ExecutorService single() {
            return Executors.newSingleThreadExecutor();
        }

        @Bean
        SimpleAsyncTaskExecutor reports() {
            return new SimpleAsyncTaskExecutor();
        }
    }

    @Test
    void eachExecutorRunsTasksInTheTransaction() {
        Applications.with(HoldfastAutoConfiguration.class, JoiningAutoConfiguration.class)
                .withPropertyValues("holdfast.server=embedded").withUserConfiguration(Application.class)
                .run(context -> {
                    assertThat(context).hasNotFailed();
                    Map<String, AsyncTaskExecutor> executors = context.getBeansOfType(AsyncTaskExecutor.class);
                    assertThat(executors).containsOnlyKeys("mails", "reports");
                    executors
                            .forEach((name, executor) -> requireJoins(name, executor, context.getBean(Holdfast.class)));
                    assertThat(context.getBeansOfType(ExecutorService.class)).containsOnlyKeys("pool", "single")
                            .allSatisfy((name, executor) -> requireJoins(name, new TaskExecutorAdapter(executor),
                                    context.getBean(Holdfast.class)));
                    assertThat(context.getBean(Counting.class).tasks).hasValue(1);
                });
    }

    static class Reports {
        @Async
        public CompletableFuture<String> gid() {
            return CompletableFuture.completedFuture(TransactionContext.current().gid());
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAsync
    @Import(Reports.class)
    static class OwnExecutor implements AsyncConfigurer {
        @Override
        public Executor getAsyncExecutor() {
            return new SimpleAsyncTaskExecutor();
        }
    }

    @Test
    void anAsyncMethodJoinsOnAnExecutorThatIsNoBean() {
        Applications.with(HoldfastAutoConfiguration.class, JoiningAutoConfiguration.class)
                .withPropertyValues("holdfast.server=embedded").withUserConfiguration(OwnExecutor.class)
                .run(context -> {
                    Outcome<String> outcome = context.getBean(Holdfast.class).tcc()
                            .call(() -> context.getBean(Reports.class).gid().get(20, TimeUnit.SECONDS));
                    assertThat(outcome.get()).isEqualTo(outcome.gid());
                });
    }

    /** Notes the thread and the user of each Try. */
    static class Witness implements Ticket {
        private static final Map<Thread, String> USERS = new ConcurrentHashMap<>();

        @Override
        public void hold(String seat) {
            USERS.put(Thread.currentThread(), SecurityContextHolder.getContext().getAuthentication().getName());
        }

        @Override
        public void sell(String seat) {
            // There is no data.
        }

        @Override
        public void free(String seat) {
            // There is no data.
        }
    }

    @Test
    void parallelTrysSeeTheSecurityContextOfTheirCaller() {
        Applications.with(HoldfastAutoConfiguration.class).withPropertyValues("holdfast.server=embedded")
                .withBean(DataSource.class, Databases::fresh).withBean(Ticket.class, Witness::new).run(context -> {
                    Ticket ticket = context.getBean(Ticket.class);
                    SecurityContextHolder.getContext().setAuthentication(new TestingAuthenticationToken("ann", ""));
                    try {
                        context.getBean(Holdfast.class).tcc().and(ticket::hold, "a").and(ticket::hold, "b").run().get();
                    } finally {
                        SecurityContextHolder.clearContext();
                    }
                    assertThat(Witness.USERS.values()).containsExactly("ann", "ann");
                });
    }

    private static void requireJoins(String name, AsyncTaskExecutor executor, Holdfast holdfast) {
        Callable<String> gid = () -> TransactionContext.current().gid();
        holdfast.tcc().run(() -> {
            try {
                assertThat(executor.submit(gid).get(20, TimeUnit.SECONDS)).as(name)
                        .isEqualTo(TransactionContext.current().gid());
            } catch (Exception e) {
                throw new IllegalStateException(name, e);
            }
        }).get();
    }
}
