package io.holdfast.spring.internal.caller;

import io.holdfast.client.Messages;
import io.holdfast.client.internal.ClassReferences;
import io.holdfast.spring.internal.analysis.ReachableCode;
import java.util.Objects;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;

/**
 * Creates the {@link Messages} bean at start-up if the class of any bean uses it, even lazily. Otherwise the first sender's transaction would
 * not be observed from its begin, and the commit checks of a crashed instance would wait for the next sender.
 */
public final class EagerMessages implements SmartInitializingSingleton {

    private static final Logger LOG = LoggerFactory.getLogger(EagerMessages.class);

    private final ListableBeanFactory beans;

    public EagerMessages(ListableBeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public void afterSingletonsInstantiated() {
        if (Stream.of(beans.getBeanDefinitionNames()).<Class<?>>map(name -> beans.getType(name, false))
                .flatMap(type -> Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass))
                .filter(type -> ReachableCode.isApplication(type) && !isOfStarter(type))
                .anyMatch(type -> ClassReferences.include(type, Messages.class))) {
            try {
                beans.getBean(Messages.class);
            } catch (BeansException unavailable) {
                LOG.debug("The Messages bean is not available. Requesting it will fail with this error",
                        unavailable);
            }
        }
    }

    private static boolean isOfStarter(Class<?> type) {
        return Objects.equals(type.getProtectionDomain().getCodeSource(),
                EagerMessages.class.getProtectionDomain().getCodeSource());
    }
}
