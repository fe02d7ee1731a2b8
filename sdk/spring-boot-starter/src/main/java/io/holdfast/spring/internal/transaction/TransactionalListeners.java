package io.holdfast.spring.internal.transaction;

import io.holdfast.client.internal.caller.ReturnedValues;
import io.holdfast.spring.internal.jpa.EntitiesAfterCommit;
import io.holdfast.spring.internal.listener.RunningListeners;
import io.holdfast.spring.internal.settings.CheckSwitches;
import io.holdfast.spring.internal.settings.Library;
import io.holdfast.spring.internal.settings.WrongSetupException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.NameMatchMethodPointcutAdvisor;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.core.NativeDetector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.transaction.annotation.RestrictedTransactionalEventListenerFactory;
import org.springframework.transaction.config.TransactionManagementConfigUtils;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalApplicationListener;
import org.springframework.transaction.event.TransactionalApplicationListenerMethodAdapter;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Passes the events of every transactional listener, annotated method or bean, through {@link TransactionalEvents}. */
public final class TransactionalListeners implements BeanDefinitionRegistryPostProcessor, BeanPostProcessor {

    private static final String FACTORY = TransactionManagementConfigUtils.TRANSACTIONAL_EVENT_LISTENER_FACTORY_BEAN_NAME;

    @Override
    public void postProcessBeanDefinitionRegistry(BeanDefinitionRegistry registry) {
        if (registry.containsBeanDefinition(FACTORY)) {
            RootBeanDefinition factory = new RootBeanDefinition(Factory.class);
            factory.setRole(RootBeanDefinition.ROLE_INFRASTRUCTURE);
            registry.removeBeanDefinition(FACTORY);
            registry.registerBeanDefinition(FACTORY, factory);
        }
    }

    @Override
    @SuppressWarnings("unchecked") // the multicaster passes only events that the listener supports
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (!(bean instanceof TransactionalApplicationListener<?> listener)) {
            return bean;
        }
        NameMatchMethodPointcutAdvisor events = new NameMatchMethodPointcutAdvisor(
                (MethodInterceptor) call -> TransactionalEvents.defer(
                        (TransactionalApplicationListener<ApplicationEvent>) listener,
                        (ApplicationEvent) call.getArguments()[0]) ? null : call.proceed());
        events.setMappedName("onApplicationEvent");
        ProxyFactory proxy = new ProxyFactory(bean);
        proxy.setProxyTargetClass(!Modifier.isFinal(bean.getClass().getModifiers()));
        proxy.addAdvisor(events);
        return NativeDetector.inNativeImage() ? bean : proxy.getProxy(bean.getClass().getClassLoader());
    }

    public static final class Factory extends RestrictedTransactionalEventListenerFactory implements BeanFactoryAware {

        private static final String CODE = "T07";

        private @Nullable BeanFactory beans;

        @Override
        public void setBeanFactory(BeanFactory factory) {
            beans = factory;
        }

        @Override
        public ApplicationListener<?> createApplicationListener(String beanName, Class<?> type, Method method) {
            // For its checks.
            super.createApplicationListener(beanName, type, method);
            Adapter adapter = new Adapter(beanName, type, method, beans);
            if (adapter.getTransactionPhase() == TransactionPhase.BEFORE_COMMIT && ReturnedValues.isSuspending(method)
                    && beans != null && CheckSwitches.isOn(beans, CODE)) {
                throw new WrongSetupException("[holdfast " + CODE + "] the listener " + type.getSimpleName() + "."
                        + method.getName() + " is a suspending function. Spring commits without waiting for it, even"
                        + " if it throws an exception.",
                        "Remove suspend, and wrap calls to suspending functions in runBlocking. If it listens to"
                                + " reactive transactions, disable the check:\n\n" + CheckSwitches.SETTING + "="
                                + CODE);
            }
            return adapter;
        }
    }

    private static final class Adapter extends TransactionalApplicationListenerMethodAdapter {

        private final boolean hasFallback;
        private final @Nullable DeferredListenerCheck deferral;
        private final @Nullable ListenerSagaCheck sagas;
        private final @Nullable ListenerWriteCheck writes;

        Adapter(String beanName, Class<?> type, Method method, @Nullable BeanFactory beans) {
            super(beanName, type, method);
            ConfigurableListableBeanFactory all = beans instanceof ConfigurableListableBeanFactory listable
                    ? listable
                    : null;
            deferral = all == null ? null : new DeferredListenerCheck(all, beanName, method);
            sagas = all == null ? null : new ListenerSagaCheck(all, beanName, method);
            writes = all == null || getTransactionPhase() == TransactionPhase.BEFORE_COMMIT
                    ? null
                    : new ListenerWriteCheck(all, beanName, method);
            TransactionalEventListener declared = AnnotatedElementUtils.findMergedAnnotation(method,
                    TransactionalEventListener.class);
            hasFallback = declared != null && declared.fallbackExecution();
        }

        @Override
        public void processEvent(ApplicationEvent event) {
            RunningListeners.run(getTransactionPhase(),
                    () -> ListenerCommits
                            .inListener(() -> VersionConflicts.inListener(() -> super.processEvent(event))));
            if (Library.HIBERNATE.isPresent() && getTransactionPhase() != TransactionPhase.BEFORE_COMMIT
                    && TransactionSynchronizationManager.isActualTransactionActive()) {
                EntitiesAfterCommit.afterListener();
            }
        }

        @Override
        public void onApplicationEvent(ApplicationEvent event) {
            if (sagas != null && resolveArguments(event) != null) {
                sagas.onEvent();
            }
            if (!TransactionalEvents.defer(this, event)) {
                if (resolveArguments(event) != null) {
                    TransactionalEvents.refuseSkipped(event, hasFallback);
                    if (writes != null) {
                        writes.onEvent();
                    }
                    if (deferral != null) {
                        deferral.onEvent();
                    }
                }
                super.onApplicationEvent(event);
            }
        }
    }
}
