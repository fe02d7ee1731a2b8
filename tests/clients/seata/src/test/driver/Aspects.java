package driver;

import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.context.ApplicationContext;

/** A service whose first call fails, behind an aspect that catches the exception. */
final class Aspects {

    private Aspects() {
    }

    /** Takes what the aspect does then, and the steps of {@link Sessions} for a later call. */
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

    private static Object advised(ProxyFactory factory, MethodInterceptor aspect) {
        factory.addAdvice(aspect);
        return factory.getProxy();
    }
}
