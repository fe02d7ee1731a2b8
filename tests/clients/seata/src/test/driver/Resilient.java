package driver;

import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.apache.seata.rm.tcc.api.BusinessActionContext;
import org.apache.seata.rm.tcc.api.LocalTCC;
import org.apache.seata.rm.tcc.api.TwoPhaseBusinessAction;
import org.apache.seata.spring.annotation.GlobalTransactionScanner;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** A fenced action whose first Confirm fails between its two writes, behind an aspect that hides the failure. */
@LocalTCC
public interface Resilient {

    @TwoPhaseBusinessAction(name = "resilient", useTCCFence = true)
    void reserve();

    void commit(BusinessActionContext context);

    void rollback(BusinessActionContext context);

    /** Takes the behavior of the aspect, whether to proxy the class, and the statement of each write. */
    static Object run(ApplicationContext beans, String... arguments) throws Exception {
        DataSource pool = Databases.pool("orders");
        Fenced.configure(pool, new TransactionTemplate(new DataSourceTransactionManager(pool)));
        AtomicBoolean isFirst = new AtomicBoolean(true);
        ProxyFactory proxy = new ProxyFactory(new Bean(() -> new JdbcTemplate(pool).update(arguments[2]), isFirst));
        proxy.setProxyTargetClass(Boolean.parseBoolean(arguments[1]));
        proxy.addAdvice((MethodInterceptor) call -> {
            if (arguments[0].equals("skip") && call.getMethod().getName().equals("commit")
                    && isFirst.getAndSet(false)) {
                return null;
            }
            try {
                return ((ProxyMethodInvocation) call).invocableClone().proceed();
            } catch (ArithmeticException e) {
                return arguments[0].equals("retry") ? call.proceed() : null;
            }
        });
        GenericApplicationContext context = new GenericApplicationContext();
        context.registerBean(GlobalTransactionScanner.class,
                () -> new GlobalTransactionScanner(System.getProperty("driver.application"), "default_tx_group"));
        context.registerBean("resilient", Resilient.class, () -> (Resilient) proxy.getProxy());
        context.refresh();
        context.getBean(Resilient.class).reserve();
        return "";
    }

    class Bean implements Resilient {

        private final Runnable write;
        private final AtomicBoolean isFirst;

        Bean(Runnable write, AtomicBoolean isFirst) {
            this.write = write;
            this.isFirst = isFirst;
        }

        @Override
        public void reserve() {
            write.run();
        }

        @Override
        public void commit(BusinessActionContext context) {
            write.run();
            if (isFirst.getAndSet(false)) {
                throw new ArithmeticException("a transient failure");
            }
            write.run();
        }

        @Override
        public void rollback(BusinessActionContext context) {
        }
    }
}
