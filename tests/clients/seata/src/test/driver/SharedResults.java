package driver;

import com.google.common.util.concurrent.MoreExecutors;
import com.google.common.util.concurrent.SettableFuture;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.apache.seata.core.context.RootContext;
import org.springframework.context.ApplicationContext;
import org.springframework.util.concurrent.SettableListenableFuture;

/** Futures and connections that two threads share. */
final class SharedResults {

    private SharedResults() {
    }

    /** Takes a library, the xid of the thread that completes its future, if any, and the steps of a callback. Returns their errors. */
    static Object callback(ApplicationContext beans, String... arguments) throws Exception {
        CompletableFuture<Object> errors = new CompletableFuture<>();
        Runnable completion = listen(arguments[0], () -> errors.complete(Leaks.run(beans, arguments[2])));
        Leaks.onUnrelatedThread(arguments[1], completion);
        return errors.get(1, TimeUnit.MINUTES);
    }

    /** Takes a statement, which this thread and then a task run in one local transaction. */
    static Object connection(ApplicationContext beans, String... sql) throws Exception {
        String xid = RootContext.getXID();
        try (Connection connection = beans.getBean(Databases.class).source("orders").getConnection()) {
            connection.setAutoCommit(false);
            update(connection, sql[0]);
            FutureTask<Integer> task = new FutureTask<>(() -> {
                RootContext.bind(xid);
                return update(connection, sql[0]);
            });
            new Thread(task).start();
            return task.get(1, TimeUnit.MINUTES);
        }
    }

    private static int update(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            return statement.executeUpdate(sql);
        }
    }

    /** Returns the code that completes the future. */
    private static Runnable listen(String library, Runnable callback) {
        if (library.equals("guava")) {
            SettableFuture<String> future = SettableFuture.create();
            future.addListener(callback, MoreExecutors.directExecutor());
            return () -> future.set("");
        }
        SettableListenableFuture<String> future = new SettableListenableFuture<>();
        future.addCallback(result -> callback.run(), failure -> callback.run());
        return () -> future.set("");
    }
}
