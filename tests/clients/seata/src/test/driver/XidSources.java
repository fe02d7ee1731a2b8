package driver;

import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import javax.servlet.http.HttpServlet;
import javax.servlet.http.HttpServletRequest;
import javax.servlet.http.HttpServletResponse;
import org.apache.seata.core.context.RootContext;
import org.apache.seata.tm.api.GlobalTransaction;
import org.apache.seata.tm.api.GlobalTransactionContext;
import org.springframework.context.ApplicationContext;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;

/** Binds xids from different sources. Each scenario takes steps of {@link Sessions} first, and returns their errors. */
final class XidSources {

    private static final String BOUND_TASKS = "holdfast.agent.acceptBoundTasks";

    private XidSources() {
    }

    /** Takes an xid, which a thread binds as the listener of a broker would, and whether it hands the steps to a task. */
    static Object listener(ApplicationContext beans, String... arguments) throws Exception {
        Callable<Object> steps = () -> Leaks.run(beans, arguments[0]);
        return onPool(() -> bound(arguments[1], () -> switch (arguments[2]) {
            case "direct" -> steps.call();
            case "resumed" -> bound(RootContext.unbind(), steps);
            case "boundTask" -> onPool(decorate(steps));
            default -> onPool(steps);
        }));
    }

    /** Takes the way in which a launcher passes on its own xid, and whether tasks may bind it. It then commits. */
    static Object launcher(ApplicationContext beans, String... arguments) throws Exception {
        System.setProperty(BOUND_TASKS, arguments[2]);
        GlobalTransaction transaction = GlobalTransactionContext.createNew();
        transaction.begin();
        Callable<Object> steps = () -> Leaks.run(beans, arguments[0]);
        Object errors = switch (arguments[1]) {
            case "resumed" -> bound(RootContext.unbind(), steps);
            case "task" -> onPool(decorate(steps));
            default -> onPool(decorate(() -> onPool(decorate(steps))));
        };
        transaction.commit();
        return errors;
    }

    /** A stage from outside runs on the thread of a transaction, and submits a task whose decorator captures the xid. */
    static Object borrowingStage(ApplicationContext beans, String... steps) throws Exception {
        System.setProperty(BOUND_TASKS, "true");
        CompletableFuture<String> shared = new CompletableFuture<>();
        CompletableFuture<Object> stage = shared.thenApply(text -> onPool(decorate(() -> Leaks.run(beans, text))));
        GlobalTransaction transaction = GlobalTransactionContext.createNew();
        transaction.begin();
        shared.complete(steps[0]);
        transaction.rollback();
        return stage.get();
    }

    /** Takes the xid of a request, which a servlet binds itself, and whether it has flushed its response by then. */
    static Object servlet(ApplicationContext beans, String... arguments) throws Exception {
        MockHttpServletRequest request = new MockHttpServletRequest("POST", "/");
        request.addHeader("TX_XID", arguments[1]);
        StringBuilder errors = new StringBuilder();
        new HttpServlet() {
            @Override
            protected void doPost(HttpServletRequest received, HttpServletResponse sent) throws IOException {
                RootContext.bind(received.getHeader("TX_XID"));
                if (Boolean.parseBoolean(arguments[2])) {
                    sent.flushBuffer();
                }
                errors.append(Leaks.run(beans, arguments[0]));
            }
        }.service(request, new MockHttpServletResponse());
        return errors;
    }

    private static Callable<Object> decorate(Callable<Object> task) {
        String xid = RootContext.getXID();
        return () -> bound(xid, task);
    }

    private static Object bound(String xid, Callable<Object> work) throws Exception {
        RootContext.bind(xid);
        try {
            return work.call();
        } finally {
            RootContext.unbind();
        }
    }

    private static Object onPool(Callable<Object> task) {
        ExecutorService pool = Executors.newSingleThreadExecutor();
        try {
            return pool.submit(task).get(1, TimeUnit.MINUTES);
        } catch (Exception e) {
            throw new IllegalStateException(e);
        } finally {
            pool.shutdown();
        }
    }
}
