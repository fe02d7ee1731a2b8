package io.holdfast.spring.internal.participant;

import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/** Exempts participants from lazy initialization. A lazy one would miss its pending calls, and its listeners would not be registered. */
public final class EagerParticipants implements BeanFactoryPostProcessor {

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        for (String name : beans.getBeanDefinitionNames()) {
            if (beans.getBeanDefinition(name).isLazyInit()) {
                Class<?> type = beans.getType(name, false);
                if (type != null && !ParticipantBeans.contractsOf(type).isEmpty()) {
                    beans.getBeanDefinition(name).setLazyInit(false);
                }
            }
        }
    }
}
