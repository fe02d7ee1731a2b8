package driver;

import io.netty.util.HashedWheelTimer;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import javax.servlet.http.HttpServlet;
import javax.servlet.http.HttpServletRequest;
import javax.servlet.http.HttpServletResponse;
import org.apache.seata.core.context.RootContext;
import org.apache.seata.core.exception.TransactionException;
import org.apache.seata.tm.api.GlobalTransaction;
import org.apache.seata.tm.api.GlobalTransactionContext;
import org.springframework.context.ApplicationContext;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;

/** Uses the client's API without ending what it has begun. */
final class Leaks {

    private static final int LONG_TIMEOUT_MILLIS = 300_000;
    private static final HashedWheelTimer UNRELATED = new HashedWheelTimer(new DefaultThreadFactory("unrelated", true));

    private Leaks() {
    }

    /** Returns the xid that a request has begun, and that of its thread afterwards. */
    static Object request(ApplicationContext beans, String... none) throws Exception {
        StringBuilder begun = new StringBuilder();
        new HttpServlet() {
            @Override
            protected void doGet(HttpServletRequest request, HttpServletResponse response) {
                begun.append(begin(LONG_TIMEOUT_MILLIS));
            }
        }.service(new MockHttpServletRequest("GET", "/"), new MockHttpServletResponse());
        return begun + " " + RootContext.getXID();
    }

    /** Takes the kind of pool, and the xid that its first task binds. Returns that of the next task. */
    static Object task(ApplicationContext beans, String... arguments) throws Exception {
        ExecutorService pool = arguments[0].equals("forkJoin") ? new ForkJoinPool(1) : Executors.newFixedThreadPool(1);
        try {
            CompletableFuture.runAsync(() -> RootContext.bind(arguments[1]), pool).get();
            return CompletableFuture.supplyAsync(RootContext::getXID, pool).get();
        } finally {
            pool.shutdown();
        }
    }

    /** Takes whether a thread of its own unbinds the transaction that it has begun with a short timeout. Returns the xid. */
    static Object thread(ApplicationContext beans, String... unbinds) throws Exception {
        CompletableFuture<String> xid = new CompletableFuture<>();
        new Thread(() -> {
            String begun = begin(2_000);
            if (Boolean.parseBoolean(unbinds[0])) {
                RootContext.unbind();
            }
            xid.complete(begun);
        }).start();
        return xid.get();
    }

    /** Takes a depth, and steps of {@link Sessions}. Each level begins and commits as a hand-written aspect does. */
    static Object aspects(ApplicationContext beans, String... arguments) throws Exception {
        int depth = Integer.parseInt(arguments[0]);
        if (depth == 0) {
            return Sessions.proxied(beans, arguments[1]);
        }
        begin(LONG_TIMEOUT_MILLIS);
        try {
            Object errors = aspects(beans, String.valueOf(depth - 1), arguments[1]);
            GlobalTransactionContext.reload(RootContext.getXID()).commit();
            return errors;
        } catch (IllegalStateException e) {
            Declarations.rollBackThroughReload();
            throw e;
        }
    }

    /** Takes another xid, whose thread completes a future, and the steps of its stage. Returns their errors. */
    static Object sharedStage(ApplicationContext beans, String... arguments) throws Exception {
        CompletableFuture<String> shared = new CompletableFuture<>();
        CompletableFuture<Object> stage = shared.thenApply(steps -> run(beans, steps));
        onUnrelatedThread(arguments[0], () -> shared.complete(arguments[1]));
        return stage.get();
    }

    /** Binds the xid unless it is empty. The thread of a library has no origin. */
    static void onUnrelatedThread(String xid, Runnable work) {
        UNRELATED.newTimeout(timeout -> {
            if (!xid.isEmpty()) {
                RootContext.bind(xid);
            }
            work.run();
            RootContext.unbind();
        }, 0, TimeUnit.SECONDS);
    }

    /** Takes steps, which a task runs with the xid and again after its unbind. Returns both errors. */
    static Object afterUnbind(ApplicationContext beans, String... steps) throws Exception {
        String xid = RootContext.getXID();
        CompletableFuture<String> errors = new CompletableFuture<>();
        new Thread(() -> {
            RootContext.bind(xid);
            Object within = run(beans, steps[0]);
            RootContext.unbind();
            errors.complete(within + "|" + run(beans, steps[0]));
        }).start();
        return errors.get(1, TimeUnit.MINUTES);
    }

    /** Takes steps that cause a veto, and those that a task runs after the failed commit. Returns the errors of the latter. */
    static Object afterFailedCommit(ApplicationContext beans, String... steps) throws Exception {
        CompletableFuture<Void> decided = new CompletableFuture<>();
        GlobalTransaction transaction = GlobalTransactionContext.createNew();
        transaction.begin();
        CompletableFuture<Object> errors = decided.thenApplyAsync(none -> run(beans, steps[1]));
        run(beans, steps[0]);
        try {
            transaction.commit();
        } catch (TransactionException expected) {
            decided.complete(null);
        }
        return errors.get(1, TimeUnit.MINUTES);
    }

    /** Takes steps, which a task runs within a transaction of its own and again after that. Returns both errors. */
    static Object afterOwnTransaction(ApplicationContext beans, String... steps) throws Exception {
        return CompletableFuture.supplyAsync(() -> {
            try {
                GlobalTransaction own = GlobalTransactionContext.createNew();
                own.begin();
                Object within = run(beans, steps[0]);
                own.commit();
                return within + "|" + run(beans, steps[0]);
            } catch (TransactionException e) {
                throw new IllegalStateException(e);
            }
        }).get();
    }

    static Object run(ApplicationContext beans, String steps) {
        try {
            return Sessions.proxied(beans, steps.split("\n"));
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    private static String begin(int timeoutMillis) {
        try {
            GlobalTransactionContext.getCurrentOrCreate().begin(timeoutMillis, "leak");
            return RootContext.getXID();
        } catch (TransactionException e) {
            throw new IllegalStateException(e);
        }
    }
}
