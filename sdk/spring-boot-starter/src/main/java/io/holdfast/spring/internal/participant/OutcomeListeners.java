package io.holdfast.spring.internal.participant;

import io.holdfast.client.Holdfast;
import io.holdfast.client.OnOutcome;
import io.holdfast.client.OutcomeEvent;
import io.holdfast.spring.internal.settings.Usage;
import io.holdfast.spring.internal.settings.WrongSetupException;
import java.lang.reflect.Method;
import java.util.List;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.AsyncAnnotationAdvisor;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Registers the methods with {@link OnOutcome}. They are called through their bean, so its advice runs inside the transaction of the fence. */
public final class OutcomeListeners implements SmartInitializingSingleton {

    private final ConfigurableListableBeanFactory beans;

    public OutcomeListeners(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public void afterSingletonsInstantiated() {
        for (String bean : beans.getBeanNamesForType(Object.class)) {
            Class<?> type = ScopedProxyUtils.isScopedTarget(bean) ? Object.class : typeOf(bean);
            if (!type.getName().startsWith("org.springframework.") && Usage.methodsOf(type)
                    .anyMatch(method -> takesEvent(method) || method.isAnnotationPresent(OnOutcome.class))) {
                MethodIntrospector
                        .selectMethods(type,
                                (MethodIntrospector.MetadataLookup<OnOutcome>) method -> AnnotatedElementUtils
                                        .findMergedAnnotation(method, OnOutcome.class))
                        .forEach((method, mark) -> register(mark.value(), bean, method));
            }
        }
    }

    private Class<?> typeOf(String bean) {
        try {
            Class<?> type = AutoProxyUtils.determineTargetClass(beans, bean);
            return type == null ? Object.class : ClassUtils.getUserClass(type);
        } catch (BeansException | LinkageError reportedWhenCreated) {
            return Object.class;
        }
    }

    private static boolean takesEvent(Method method) {
        return List.of(method.getParameterTypes()).equals(List.of(OutcomeEvent.class));
    }

    private void register(String name, String beanName, Method method) {
        if (!takesEvent(method) || method.getReturnType() != void.class) {
            throw new WrongSetupException(
                    method.getDeclaringClass().getSimpleName() + "." + method.getName()
                            + " cannot be an outcome listener.",
                    "Declare it as void, with one parameter of the type OutcomeEvent.");
        }
        Object bean = beans.getBean(beanName);
        Method invocable = AopUtils.selectInvocableMethod(method, bean.getClass());
        for (Advisor advisor : bean instanceof Advised advised ? advised.getAdvisors() : new Advisor[0]) {
            if (advisor instanceof AsyncAnnotationAdvisor async
                    && async.getPointcut().getMethodMatcher().matches(method, AopUtils.getTargetClass(bean))) {
                throw new WrongSetupException("The outcome listener " + name + " is @Async, so its fence would record"
                        + " it as done before it has run.", "Remove @Async. No caller waits on its thread.");
            }
        }
        beans.getBean(Holdfast.class).listen(name, event -> invoke(bean, invocable, event),
                beans.getBean(ParticipantFences.class).of(name, false));
    }

    private static void invoke(Object bean, Method method, OutcomeEvent event) throws Exception {
        try {
            AopUtils.invokeJoinpointUsingReflection(bean, method, new Object[]{event});
        } catch (Throwable failure) {
            ReflectionUtils.rethrowException(failure);
        }
    }
}
