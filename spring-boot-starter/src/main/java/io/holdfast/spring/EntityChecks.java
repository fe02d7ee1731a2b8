package io.holdfast.spring;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.orm.jpa.AbstractEntityManagerFactoryBean;

/** Registers with Hibernate the checks for changes to entities that would be lost. */
final class EntityChecks implements BeanPostProcessor, SmartInitializingSingleton {

    private final Predicate<String> isOn;
    private final List<AbstractEntityManagerFactoryBean> inBackground = new CopyOnWriteArrayList<>();

    /** @param isOn whether the check with a code is switched on */
    EntityChecks(Predicate<String> isOn) {
        this.isOn = isOn;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof AbstractEntityManagerFactoryBean factory) {
            if (factory.getBootstrapExecutor() == null) {
                watch(factory);
            } else {
                inBackground.add(factory);
            }
        }
        return bean;
    }

    /** Waits for the factories that start in the background, which the other beans did not have to. */
    @Override
    public void afterSingletonsInstantiated() {
        inBackground.forEach(this::watch);
    }

    private void watch(AbstractEntityManagerFactoryBean factory) {
        if (factory.getNativeEntityManagerFactory() instanceof SessionFactoryImplementor sessions) {
            EventListenerRegistry events = sessions.getServiceRegistry().requireService(EventListenerRegistry.class);
            EntitiesBetweenSteps.watch(events);
            EntitiesWithoutTransaction.watch(events);
            new EntityWrites((entity, session) -> {
                EntitiesWithoutTransaction.onWrite(entity);
                EntitiesAfterCommit.onWrite(session);
            }).watch(events);
            if (isOn.test(EntitiesInBody.CODE)) {
                EntitiesInBody.watch(events);
            }
        }
    }
}
