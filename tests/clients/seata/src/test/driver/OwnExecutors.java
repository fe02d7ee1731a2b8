package driver;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionHandler;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.seata.core.context.RootContext;
import org.apache.seata.tm.api.GlobalTransaction;
import org.apache.seata.tm.api.GlobalTransactionContext;
import org.springframework.context.ApplicationContext;

/** Executors and handlers of rejections that applications write. Each scenario takes steps of {@link Sessions} first, and returns their errors. */
final class OwnExecutors {

    private OwnExecutors() {
    }

    /** Runs its tasks when it is told to. */
    private static final class Queueing implements Executor {
        final Queue<Runnable> tasks = new ArrayDeque<>();

        @Override
        public void execute(Runnable task) {
            tasks.add(task);
        }
    }

    /** Takes the kind of task, and the xid with which a thread runs the queue, if any. */
    static Object queued(ApplicationContext beans, String... arguments) throws Exception {
        CompletableFuture<Object> errors = new CompletableFuture<>();
        Runnable task = () -> errors.complete(Leaks.run(beans, arguments[0]));
        Queueing executor = new Queueing();
        executor.execute(arguments[1].equals("future") ? new FutureTask<>(task, null) : task);
        Leaks.onUnrelatedThread(arguments[2], () -> executor.tasks.forEach(Runnable::run));
        return errors.get(1, TimeUnit.MINUTES);
    }

    /** The handler waits for room in the queue. */
    static Object requeued(ApplicationContext beans, String... steps) throws Exception {
        CountDownLatch rejected = new CountDownLatch(1);
        ThreadPoolExecutor pool = saturated(rejected, (task, full) -> {
            rejected.countDown();
            call(() -> full.getQueue().offer(task, 1, TimeUnit.MINUTES));
        });
        try {
            CompletableFuture<Object> errors = new CompletableFuture<>();
            pool.execute(() -> errors.complete(Leaks.run(beans, steps[0])));
            return errors.get(1, TimeUnit.MINUTES);
        } finally {
            pool.shutdown();
        }
    }

    /** The steps follow a task that has run on this thread, and has unbound its xid. */
    static Object afterInlineUnbind(ApplicationContext beans, String... steps) {
        CountDownLatch finished = new CountDownLatch(1);
        ThreadPoolExecutor pool = saturated(finished, new ThreadPoolExecutor.CallerRunsPolicy());
        try {
            pool.execute(RootContext::unbind);
            return Leaks.run(beans, steps[0]);
        } finally {
            finished.countDown();
            pool.shutdown();
        }
    }

    /** Takes how the transaction submits a task, and who has created that: {@code nobody}, a {@code launcher}, or a service with the given xid. */
    static Object olderTask(ApplicationContext beans, String... arguments) throws Exception {
        String xid = RootContext.unbind();
        CompletableFuture<Object> errors = new CompletableFuture<>();
        GlobalTransaction earlier = GlobalTransactionContext.createNew();
        if (arguments[2].equals("launcher")) {
            earlier.begin();
        } else if (!arguments[2].equals("nobody")) {
            RootContext.bind(arguments[2]);
        }
        Callable<Boolean> work = () -> errors.complete(Leaks.run(beans, arguments[0]));
        ForkJoinTask<?> task = ForkJoinTask.adapt(work);
        FutureTask<Boolean> future = new FutureTask<>(work);
        if (earlier.getXid() != null) {
            earlier.commit();
        }
        RootContext.unbind();
        RootContext.bind(xid);
        switch (arguments[1]) {
            case "fork" -> {
                var unused = task.fork();
            }
            case "execute" -> ForkJoinPool.commonPool().execute(task);
            default -> new Thread(future).start();
        }
        return errors.get(1, TimeUnit.MINUTES);
    }

    /** Takes an xid. Returns the one that a task sees, whose submitter has bound it on the same pool and waits. */
    static Object xidOfAwaitedTask(ApplicationContext beans, String... xid) throws Exception {
        CompletableFuture<String> seen = new CompletableFuture<>();
        ForkJoinPool.commonPool().execute(() -> {
            RootContext.bind(xid[0]);
            seen.complete(CompletableFuture.supplyAsync(RootContext::getXID, ForkJoinPool.commonPool()).join());
            RootContext.unbind();
        });
        return seen.get(1, TimeUnit.MINUTES);
    }

    private static ThreadPoolExecutor saturated(CountDownLatch release, RejectedExecutionHandler handler) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(1),
                handler);
        pool.execute(() -> call(() -> release.await(1, TimeUnit.MINUTES)));
        pool.execute(Thread::yield);
        return pool;
    }

    private static void call(Callable<Boolean> wait) {
        try {
            if (!wait.call()) {
                throw new IllegalStateException("timeout");
            }
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }
}
