package io.holdfast.spring;

import io.holdfast.api.GlobalTransaction;
import io.holdfast.client.Client;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.KotlinDetector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Warns of Kotlin bodies and operations that change the dispatcher without carrying their transaction. Only some of their effects can be
 * recognised at run time, and the class files do not tell whether there are any.
 */
final class DispatcherCheck implements SmartInitializingSingleton {

    private static final String CODE = "T12";
    private static final List<String> SHARED_DISPATCHERS = List.of("getIO", "getDefault");
    private static final Logger LOG = LoggerFactory.getLogger(DispatcherCheck.class);

    private final ConfigurableListableBeanFactory beans;

    DispatcherCheck(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public void afterSingletonsInstantiated() {
        if (DeclarationChecks.areOff(beans)
                || beans.getBean(HoldfastSettings.class).get(DeclarationChecks.SETTING).contains(CODE)) {
            return;
        }
        for (String name : beans.getSingletonNames()) {
            Object bean = beans.getSingleton(name);
            if (bean != null && KotlinDetector.isKotlinType(typeOf(bean))) {
                paths(bean).forEach(path -> LOG.warn("[holdfast {}] {} changes the coroutine dispatcher, and the"
                        + " transaction does not follow: writes and requests there may remain after a cancel. Write"
                        + " runBlocking(TransactionElement.current())", CODE, path));
            }
        }
    }

    private static Class<?> typeOf(Object bean) {
        return ClassUtils.getUserClass(AdviceChain.singletonTarget(bean));
    }

    /** One for each method of the bean that does so. */
    List<String> paths(Object bean) {
        List<String> paths = new ArrayList<>();
        for (Method method : ReflectionUtils.getUniqueDeclaredMethods(typeOf(bean),
                ReflectionUtils.USER_DECLARED_METHODS)) {
            if (AnnotatedElementUtils.hasAnnotation(method, GlobalTransaction.class)
                    || isOperation(method, typeOf(bean))) {
                List<ReachableCode.Call> calls = new ReachableCode(beans, bean).from(method);
                if (calls.stream().noneMatch(call -> call.type() == TransactionElement.class)) {
                    calls.stream().filter(call -> call.type().getName().equals("kotlinx.coroutines.Dispatchers")
                            && SHARED_DISPATCHERS.contains(call.methodName())).findFirst()
                            .ifPresent(call -> paths.add(call.path()));
                }
            }
        }
        return paths;
    }

    private static boolean isOperation(Method method, Class<?> type) {
        return Stream.of(ClassUtils.getAllInterfacesForClass(type)).filter(Client::isContract)
                .anyMatch(contract -> ClassUtils.hasMethod(contract, method));
    }
}
