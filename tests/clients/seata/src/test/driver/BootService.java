package driver;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.apache.seata.rm.tcc.api.BusinessActionContext;
import org.apache.seata.rm.tcc.api.BusinessActionContextParameter;
import org.apache.seata.rm.tcc.api.LocalTCC;
import org.apache.seata.rm.tcc.api.TwoPhaseBusinessAction;
import org.apache.seata.spring.annotation.GlobalTransactionScanner;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.support.GenericApplicationContext;

/** A Spring Boot application whose Confirm works through a listener that its runner adds. It pauses at {@code driver.pause}. */
public final class BootService {

    @LocalTCC
    public interface Credit {

        @TwoPhaseBusinessAction(name = "credit")
        void reserve(@BusinessActionContextParameter(paramName = "order") String order);

        boolean commit(BusinessActionContext branch);

        boolean rollback(BusinessActionContext branch);
    }

    public static class CreditBean implements Credit {

        @Override
        public void reserve(@BusinessActionContextParameter(paramName = "order") String order) {
        }

        @Override
        public boolean commit(BusinessActionContext branch) {
            pauseAt("confirm");
            if (!isDestroyed) {
                context.publishEvent(branch.getActionContext("order"));
            }
            return true;
        }

        @Override
        public boolean rollback(BusinessActionContext branch) {
            return true;
        }
    }

    private static final CompletableFuture<String> PAUSED = new CompletableFuture<>();
    private static final CompletableFuture<String> RESUMED = new CompletableFuture<>();
    private static volatile GenericApplicationContext context;
    private static volatile boolean isDestroyed;

    /** The runner commits a transaction for each order. */
    static Object start(ApplicationContext beans, String... orders) {
        System.setProperty("org.springframework.boot.logging.LoggingSystem", "none");
        SpringApplication application = new SpringApplication(BootService.class);
        application.setWebApplicationType(WebApplicationType.NONE);
        application.addInitializers(created -> {
            context = (GenericApplicationContext) created;
            context.registerBean(GlobalTransactionScanner.class,
                    () -> new GlobalTransactionScanner(System.getProperty("driver.application"), "default_tx_group"));
            context.registerBean("credit", CreditBean.class);
            context.registerBean("later", AutoCloseable.class, () -> {
                pauseAt("bean");
                return () -> isDestroyed = true;
            });
            context.registerBean("runner", ApplicationRunner.class, () -> arguments -> run(beans, orders));
        });
        return CompletableFuture.anyOf(CompletableFuture.runAsync(application::run).thenApply(none -> ""), PAUSED)
                .join();
    }

    private static void run(ApplicationContext beans, String... orders) throws Exception {
        pauseAt("runner");
        context.addApplicationListener(
                ApplicationListener.<String>forPayload(order -> beans.getBean(Journal.class).record(order, "credit")));
        for (String order : orders) {
            beans.getBean(Boundaries.class).transactional(() -> reserve(beans, order));
        }
        pauseAt("end");
    }

    static String reserve(ApplicationContext beans, String... order) {
        context.getBean(Credit.class).reserve(order[0]);
        return "";
    }

    /** Returns once the shutdown is waiting or has destroyed a bean. */
    static Object closeWhilePaused(ApplicationContext beans, String... none) {
        PAUSED.join();
        Thread shutdown = new Thread(context::close);
        shutdown.start();
        while (!isDestroyed && shutdown.getState() != Thread.State.TIMED_WAITING) {
            LockSupport.parkNanos(1_000_000);
        }
        return "";
    }

    static Object resume(ApplicationContext beans, String... none) {
        return RESUMED.complete("");
    }

    private static void pauseAt(String stage) {
        if (stage.equals(System.getProperty("driver.pause"))) {
            PAUSED.complete("");
            RESUMED.join();
        }
    }
}
