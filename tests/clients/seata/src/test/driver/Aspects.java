package driver;

import java.io.IOException;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.event.SimpleApplicationEventMulticaster;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.scheduling.support.TaskUtils;
import org.springframework.transaction.interceptor.TransactionInterceptor;

/** Services whose failures Spring's aspects and error handlers catch. */
final class Aspects {

    private Aspects() {
    }

    /** The first call fails. Takes what the aspect does then, and the steps of {@link Sessions} for a later call. */
    static Object run(ApplicationContext beans, String... arguments) throws Exception {
        AtomicInteger calls = new AtomicInteger();
        ProxyFactory service = new ProxyFactory((Callable<Object>) () -> {
            if (calls.getAndIncrement() == 0) {
                if (arguments[0].equals("repeatWrite")) {
                    Sessions.proxied(beans, arguments[1]);
                }
                throw new ArithmeticException("insufficient funds");
            }
            return Sessions.proxied(beans, arguments[1]);
        });
        Runnable audit = (Runnable) advised(new ProxyFactory((Runnable) calls::get), call -> call.proceed());
        Callable<?> advised = (Callable<?>) advised(service, call -> {
            ProxyMethodInvocation invocation = (ProxyMethodInvocation) call;
            try {
                return invocation.invocableClone().proceed();
            } catch (ArithmeticException e) {
                audit.run();
                return switch (arguments[0]) {
                    case "replace", "replaceValidation" -> "code 500";
                    case "repeat", "repeatWrite" -> invocation.invocableClone().proceed();
                    default -> throw e;
                };
            }
        });
        if (arguments[0].equals("replaceValidation")) {
            service.addAdvice((MethodInterceptor) call -> {
                throw new ArithmeticException("above the limit");
            });
        }
        try {
            return advised.call();
        } catch (ArithmeticException e) {
            return advised.call();
        }
    }

    /** Takes two steps of {@link Sessions}. An aspect passes each to the service, and logs any failure. */
    @SuppressWarnings("unchecked")
    static void proceedTwice(ApplicationContext beans, String... steps) {
        Consumer<String> service = step -> {
            try {
                if (step.equals("decline")) {
                    throw new ArithmeticException("insufficient funds");
                }
                Sessions.proxied(beans, step);
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        };
        ((Consumer<String>) advised(new ProxyFactory(service), call -> {
            for (String step : steps) {
                try {
                    ((ProxyMethodInvocation) call).invocableClone(step).proceed();
                } catch (IllegalStateException e) {
                    System.err.println(e);
                }
            }
            return null;
        })).accept("");
    }

    /** Takes the rules of a transactional method that throws a checked exception, which its caller catches. */
    static Object catchChecked(ApplicationContext beans, String... rules) {
        try {
            return transactional(rules[0], () -> {
                throw new IOException("insufficient funds");
            }).call();
        } catch (Exception e) {
            return e.getMessage();
        }
    }

    static void ignoreFailedFuture(ApplicationContext beans, String... none) throws Exception {
        transactional("PROPAGATION_REQUIRED", () -> CompletableFuture.failedFuture(new IOException("declined"))).call();
    }

    private static Callable<?> transactional(String rules, Callable<Object> method) {
        TransactionInterceptor transactional = new TransactionInterceptor();
        transactional.setTransactionManager(new DataSourceTransactionManager(Databases.pool("orders")));
        Properties attributes = new Properties();
        attributes.setProperty("call", rules);
        transactional.setTransactionAttributes(attributes);
        return (Callable<?>) advised(new ProxyFactory(method), transactional);
    }

    static void suppressListener(ApplicationContext beans, String... none) {
        SimpleApplicationEventMulticaster multicaster = new SimpleApplicationEventMulticaster();
        multicaster.setErrorHandler(TaskUtils.LOG_AND_SUPPRESS_ERROR_HANDLER);
        multicaster.addApplicationListener(event -> {
            throw new ArithmeticException("insufficient funds");
        });
        multicaster.multicastEvent(new PayloadApplicationEvent<>(beans, "order"));
    }

    private static Object advised(ProxyFactory factory, MethodInterceptor aspect) {
        factory.addAdvice(aspect);
        return factory.getProxy();
    }
}
