package example.kafka;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/** A database whose commits can fail with an unknown outcome. */
final class UnreliableCommits extends DelegatingDataSource {
    /** The part of a commit that is lost. */
    enum Loss {
        REQUEST, RESPONSE
    }

    private final ThreadLocal<@Nullable Loss> next = new ThreadLocal<>();
    private final AtomicInteger losses = new AtomicInteger();

    UnreliableCommits(DataSource target) {
        super(target);
    }

    /** Affects the next commit of this thread. */
    void lose(Loss loss) {
        next.set(loss);
    }

    int losses() {
        return losses.get();
    }

    @Override
    public Connection getConnection() throws SQLException {
        Connection connection = super.getConnection();
        ProxyFactory proxy = new ProxyFactory(connection);
        proxy.addAdvice((MethodInterceptor) call -> {
            Loss loss = next.get();
            if (loss == null || !call.getMethod().getName().equals("commit")) {
                return call.proceed();
            }
            next.remove();
            losses.incrementAndGet();
            if (loss == Loss.RESPONSE) {
                connection.commit();
            }
            connection.close();
            throw new SQLException("the connection was lost", "08006");
        });
        return (Connection) proxy.getProxy();
    }
}
