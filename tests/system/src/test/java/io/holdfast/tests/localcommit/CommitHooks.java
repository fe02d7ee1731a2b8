package io.holdfast.tests.localcommit;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Properties;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** A data source between the pool and the driver, with breakpoints around the commit of an order. */
final class CommitHooks extends DriverManagerDataSource {

    private record Commit(Order order, String gid) {}

    private static final ThreadLocal<@Nullable Commit> NEXT = new ThreadLocal<>();

    private final Breakpoints breakpoints;

    CommitHooks(String url, Breakpoints breakpoints) {
        super(url + "&socketFactory=" + LossySockets.class.getName());
        this.breakpoints = breakpoints;
    }

    /** Declares that the next commit on this thread saves the order. */
    static void expect(Order order, String gid) {
        NEXT.set(new Commit(order, gid));
    }

    static void reset() {
        NEXT.remove();
        LossySockets.reset();
    }

    @Override
    protected Connection getConnectionFromDriverManager(String url, Properties properties) throws SQLException {
        ProxyFactory proxy = new ProxyFactory(Connection.class, (MethodInterceptor) this::intercept);
        proxy.setTarget(super.getConnectionFromDriverManager(url, properties));
        return (Connection) proxy.getProxy();
    }

    private @Nullable Object intercept(MethodInvocation call) throws Throwable {
        Commit commit = NEXT.get();
        if (call.getMethod().getName().equals("rollback") && call.getArguments().length == 0) {
            reset();
        }
        if (commit == null || !call.getMethod().getName().equals("commit")) {
            return call.proceed();
        }
        try {
            pass(Window.PREPARED, commit);
            if (commit.order().window() == Window.COMMIT_RESPONSE_LOST) {
                LossySockets.loseNextResponse(() -> pass(Window.COMMIT_RESPONSE_LOST, commit));
            }
            call.proceed();
            pass(Window.COMMITTED, commit);
            return null;
        } finally {
            reset();
        }
    }

    private void pass(Window window, Commit commit) {
        breakpoints.pass(window, commit.order(), commit.gid());
    }
}
