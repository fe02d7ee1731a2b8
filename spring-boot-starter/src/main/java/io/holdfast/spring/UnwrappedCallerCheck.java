package io.holdfast.spring;

import io.holdfast.api.GlobalTransaction;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.core.annotation.AnnotatedElementUtils;

/**
 * Check T03 at start-up: a bean holds a way to call a {@link GlobalTransaction} method without its proxy, so that no transaction would begin.
 * That is an object which is no bean, or a function reference of Kotlin that is bound to {@code this}.
 */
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
        for (Object held : HeldObjects.of(bean, value -> !beans.contains(value) && unwrapped(value) != null)) {
            throw new WrongSetupException("[holdfast " + KotlinFunctionCheck.CODE + "] " + bean.getClass().getName()
                    + " can call " + unwrapped(held) + " without the proxy of Spring, so no transaction would begin.",
                    "Make its object a bean, and inject it. If it is meant so, switch the check off:\n\n"
                            + DeclarationChecks.SETTING + "=" + KotlinFunctionCheck.CODE);
        }
    }

    /** The name of such a method; null for none. */
    private static @Nullable String unwrapped(Object value) {
        Class<?> base = value.getClass().getSuperclass();
        if (base == null || !base.getName().equals("kotlin.jvm.internal.FunctionReferenceImpl")) {
            return transactions(value).stream().findFirst().orElse(null);
        }
        DirectFieldAccessor reference = new DirectFieldAccessor(value);
        Object receiver = reference.getPropertyValue("receiver");
        return receiver != null && reference.getPropertyValue("name") instanceof String name
                && transactions(receiver).contains(name) ? name : null;
    }

    private static List<String> transactions(Object value) {
        return AopUtils.isAopProxy(value) || Proxy.isProxyClass(value.getClass())
                ? List.of()
                : TRANSACTIONS.get(value.getClass());
    }
}
