package driver;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.seata.core.context.RootContext;
import org.apache.seata.core.exception.TransactionException;
import org.apache.seata.spring.annotation.GlobalLock;
import org.apache.seata.spring.annotation.GlobalTransactional;
import org.apache.seata.tm.api.GlobalTransaction;
import org.apache.seata.tm.api.GlobalTransactionContext;
import org.apache.seata.tm.api.transaction.Propagation;
import org.apache.seata.tm.api.transaction.TransactionHookAdapter;
import org.apache.seata.tm.api.transaction.TransactionHookManager;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

/** Ways to declare and call a transactional method. Each scenario runs one update. */
public final class Declarations {

    private Declarations() {
    }

    static void rollBackThroughReload() {
        try {
            GlobalTransactionContext.reload(RootContext.getXID()).rollback();
        } catch (TransactionException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Takes whether the launcher then uses its own object too. Returns the xid. */
    static Object endThroughReload(ApplicationContext beans, String... continues) throws TransactionException {
        GlobalTransaction transaction = GlobalTransactionContext.createNew();
        transaction.begin();
        rollBackThroughReload();
        if (RootContext.inGlobalTransaction()) {
            throw new IllegalStateException("the thread has kept its xid");
        }
        if (Boolean.parseBoolean(continues[0])) {
            transaction.rollback();
        }
        return transaction.getXid();
    }

    static Object run(ApplicationContext beans, String... arguments) {
        Bean bean = beans.getBean(Bean.class);
        Bean unproxied = new Bean(null);
        Runnable write = () -> new JdbcTemplate(beans.getBean(Databases.class).source("orders")).update(arguments[1]);
        Runnable failing = () -> {
            write.run();
            throw new UnsupportedOperationException("business failure");
        };
        switch (arguments[0]) {
            case "proxied" -> bean.required(write);
            case "joined" -> bean.required(() -> unproxied.required(write));
            case "separate" -> bean.required(() -> bean.separate(write));
            case "separateFailure" -> bean.required(() -> {
                discard(() -> bean.separate(failing));
                write.run();
            });
            case "suspended" -> bean.required(() -> bean.suspended(write));
            case "locked" -> bean.locked(write);
            case "tolerated" -> bean.required(() -> discard(() -> bean.tolerant(failing)));
            case "completed" -> bean.returning(write, CompletableFuture.completedFuture(1));
            case "lifecycle" -> {
                beans.getAutowireCapableBeanFactory().initializeBean(new Child(), "child");
                bean.required(write);
            }
            case "hookAfterInnerFailure" -> bean.required(() -> {
                bean.required(() -> afterCommit(() -> bean.required(write)));
                discard(() -> bean.separate(failing));
            });
            case "hookAfterInnerCommit" -> bean.required(() -> {
                afterCommit(write);
                bean.separate(RootContext::getXID);
                failing.run();
            });
            case "refusedSuspended" -> bean.required(() -> {
                write.run();
                discard(() -> bean.suspended(() -> unproxied.required(write)));
            });
            case "inlineTask" -> bean.required(() -> {
                discard(() -> {
                    try {
                        RootContext.bind(RootContext.getXID());
                    } finally {
                        RootContext.unbind();
                    }
                });
                write.run();
            });
            case "dropped" -> bean.required(() -> {
                write.run();
                RootContext.unbind();
            });
            case "reloaded" -> bean.required(() -> {
                write.run();
                rollBackThroughReload();
                rollBackThroughReload();
                discard(() -> bean.required(write));
                write.run();
            });
            case "hookWithoutLauncher" -> afterCommit(write);
            case "failedLateHook" -> bean.required(() -> afterCommit(failing));
            case "failedHook" -> bean.required(() -> TransactionHookManager.registerHook(new TransactionHookAdapter() {
                @Override
                public void beforeCommit() {
                    failing.run();
                }
            }));
            case "inAction" ->
                bean.required(() -> beans.getBean(Seat.class).reserve(null, "", new Seats.Details(null), context -> {
                    bean.required(write);
                    return true;
                }));
            case "unproxied" -> unproxied.required(write);
            case "self" -> bean.indirect(write);
            case "final" -> bean.sealed(write);
            case "static" -> Bean.shared(write);
            case "composed" -> bean.composed(write);
            case "interface" -> new Implementation().accept(write);
            case "superclass" -> new Child().run(write);
            case "inherited" -> asBean(beans, new Heir()).run(write);
            case "template" -> asBean(beans, new Heir()).runSealed(write);
            case "inheritedForInterface" -> asBean(beans, new Adapter()).accept(write);
            case "lambda" -> Declarations.<Generic<Runnable>>asBean(beans, Runnable::run).accept(write);
            case "inheritedWithin" -> bean.required(() -> asBean(beans, new Heir()).run(write));
            case "plainBase" -> {
                asBean(beans, new Heir());
                new Plain().run(write);
            }
            case "unlocked" -> unproxied.locked(write);
            case "notSeparate" -> bean.separate(() -> unproxied.separate(write));
            case "notSuspended" -> bean.required(() -> discard(() -> unproxied.suspended(write)));
            case "caught" -> bean.required(() -> discard(() -> bean.required(failing)));
            case "caughtUnproxied" -> bean.required(() -> discard(() -> unproxied.required(failing)));
            case "participant" -> discard(() -> bean.required(failing));
            case "toleratedByLauncher" -> bean.tolerant(() -> bean.required(failing));
            case "similarName" -> bean.pending(write, new PostponedTooOften());
            case "nestedName" -> discard(() -> bean.pending(write, new Declined.Pending()));
            case "unlisted" -> bean.narrow(failing);
            case "unfinished" -> bean.returning(write, new CompletableFuture<>());
            case "stream" -> bean.returning(write, Stream.of(1).map(Object::toString));
            case "failedFuture" -> bean.returning(write, CompletableFuture.failedFuture(new SQLException()));
            default -> throw new IllegalArgumentException(arguments[0]);
        }
        return "";
    }

    /** Returns the bean without any proxy, as if the client had skipped it. */
    private static <T> T asBean(ApplicationContext beans, T bean) {
        beans.getAutowireCapableBeanFactory().initializeBean(bean, "skippedConfig");
        return bean;
    }

    private static void afterCommit(Runnable work) {
        TransactionHookManager.registerHook(new TransactionHookAdapter() {
            @Override
            public void afterCommit() {
                work.run();
            }
        });
    }

    static void discard(Runnable work) {
        try {
            work.run();
        } catch (RuntimeException e) {
            e.printStackTrace();
        }
    }

    @GlobalTransactional
    @Retention(RetentionPolicy.RUNTIME)
    @interface Business {
    }

    static class Declined extends RuntimeException {

        static class Pending extends Declined {}
    }

    static class Postponed extends RuntimeException {}

    static class PostponedTooOften extends RuntimeException {}

    interface Generic<T> {
        @GlobalTransactional
        void accept(T work);
    }

    static class Implementation implements Generic<Runnable> {
        @Override
        public void accept(Runnable work) {
            work.run();
        }
    }

    @GlobalTransactional
    static class Parent {}

    static class Child extends Parent implements InitializingBean {
        @Override
        public void afterPropertiesSet() {
        }

        public void run(Runnable work) {
            work.run();
        }
    }

    static class Plain {
        public void run(Runnable work) {
            work.run();
        }

        public final void runSealed(Runnable work) {
            work.run();
        }

        public void accept(Runnable work) {
            work.run();
        }
    }

    @GlobalTransactional
    public static class Heir extends Plain {}

    static class Adapter extends Plain implements Generic<Runnable> {}

    public static class Bean {

        public Bean(Journal journal) {
        }

        public void indirect(Runnable work) {
            required(work);
        }

        @GlobalTransactional
        public void required(Runnable work) {
            work.run();
        }

        @GlobalTransactional
        public final void sealed(Runnable work) {
            work.run();
        }

        @GlobalTransactional
        public static void shared(Runnable work) {
            work.run();
        }

        @Business
        public void composed(Runnable work) {
            work.run();
        }

        @GlobalTransactional(propagation = Propagation.REQUIRES_NEW)
        public void separate(Runnable work) {
            work.run();
        }

        @GlobalTransactional(propagation = Propagation.NOT_SUPPORTED)
        public void suspended(Runnable work) {
            work.run();
        }

        @GlobalTransactional(noRollbackFor = UnsupportedOperationException.class)
        public void tolerant(Runnable work) {
            work.run();
        }

        @GlobalTransactional(rollbackFor = SQLException.class)
        public void narrow(Runnable work) {
            work.run();
        }

        @GlobalTransactional
        public Object returning(Runnable work, Object result) {
            work.run();
            return result;
        }

        @GlobalTransactional(rollbackFor = Declined.class, noRollbackFor = {Declined.Pending.class, Postponed.class})
        public void pending(Runnable work, RuntimeException outcome) {
            work.run();
            throw outcome;
        }

        @GlobalLock
        public void locked(Runnable work) {
            work.run();
        }
    }
}
