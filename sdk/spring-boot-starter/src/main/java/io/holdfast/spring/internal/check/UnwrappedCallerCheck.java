package io.holdfast.spring.internal.check;

import io.holdfast.api.GlobalTransaction;
import io.holdfast.spring.internal.analysis.HeldObjects;
import io.holdfast.spring.internal.analysis.ReachableCode;
import io.holdfast.spring.internal.settings.CheckSwitches;
import io.holdfast.spring.internal.settings.WrongSetupException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.aop.support.AopUtils;
import org.springframework.core.annotation.AnnotatedElementUtils;

/** Check T03 at start-up: a bean holds an object with a {@link GlobalTransaction} method that is no bean, so that no transaction would begin. */
final class UnwrappedCallerCheck {

    private static final ClassValue<List<String>> TRANSACTIONS = new ClassValue<>() {
        @Override
        protected List<String> computeValue(Class<?> type) {
            // Mocks copy the annotations of what they stand for.
            return ReachableCode.isLibrary(type) || type.getName().contains("$MockitoMock$")
                    ? List.of()
                    : Stream.of(type.getMethods()).filter(method -> method.getDeclaringClass() != Object.class
                            && AnnotatedElementUtils.hasAnnotation(method, GlobalTransaction.class))
                            .map(Method::getName).toList();
        }
    };

    private UnwrappedCallerCheck() {
    }

    /**
     * @param beans all singletons, without their proxies
     * @throws WrongSetupException if it does
     */
    static void verify(Object bean, Set<Object> beans) {
        for (Object held : HeldObjects.of(bean, value -> !beans.contains(value) && !transactions(value).isEmpty())) {
            throw new WrongSetupException("[holdfast " + KotlinFunctionCheck.CODE + "] " + bean.getClass().getName()
                    + " can call " + transactions(held).get(0) + " without the Spring proxy, so no transaction would"
                    + " begin.",
                    "Declare the called object as a bean, and inject it. If this is intentional, disable the"
                            + " check:\n\n" + CheckSwitches.SETTING + "=" + KotlinFunctionCheck.CODE);
        }
    }

    private static List<String> transactions(Object value) {
        return AopUtils.isAopProxy(value) || Proxy.isProxyClass(value.getClass())
                ? List.of()
                : TRANSACTIONS.get(value.getClass());
    }
}
