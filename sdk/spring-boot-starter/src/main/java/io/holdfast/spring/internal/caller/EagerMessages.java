package io.holdfast.spring.internal.caller;

import io.holdfast.api.GlobalTransaction;
import io.holdfast.client.Holdfast;
import io.holdfast.client.Messages;
import io.holdfast.client.Saga;
import io.holdfast.client.Tcc;
import io.holdfast.client.internal.ClassReferences;
import io.holdfast.spring.internal.analysis.ReachableCode;
import io.holdfast.spring.internal.analysis.TransactionalMethods;
import io.holdfast.spring.internal.participant.ClientBean;
import io.holdfast.spring.internal.participant.ParticipantFences;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionalApplicationListener;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.interceptor.TransactionInterceptor;
import org.springframework.transaction.support.TransactionOperations;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Creates the commit check at startup if the class of any bean may send a message, start a Saga in a listener, or run a TCC in a database
 * transaction. Otherwise the first such transaction would not be observed from its begin, and the checks of a crashed instance would wait for the next one.
 */
public final class EagerMessages implements SmartInitializingSingleton {

    private static final Logger LOG = LoggerFactory.getLogger(EagerMessages.class);

    private final ListableBeanFactory beans;

    public EagerMessages(ListableBeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public void afterSingletonsInstantiated() {
        List<Class<?>> types = Stream.of(beans.getBeanDefinitionNames())
                .<Class<?>>map(name -> beans.getType(name, false))
                .flatMap(type -> Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass))
                .filter(type -> ReachableCode.isApplication(type) && !isOfStarter(type))
                .distinct().toList();
        ParticipantFences fences = beans.getBean(ParticipantFences.class);
        if (types.stream().anyMatch(EagerMessages::hasTransactionalCaller)
                || (mayRunTccInTransaction(types) || mayStartSagaInListener(types)) && fences.canCheckCommits()) {
            fences.commitCheck(ClientBean.resolve(beans.getBeanProvider(Holdfast.class)));
        }
        if (use(types, Messages.class)) {
            try {
                beans.getBean(Messages.class);
            } catch (BeansException unavailable) {
                LOG.debug("The Messages bean is not available. Requesting it will fail with this error",
                        unavailable);
            }
        }
    }

    private static boolean mayRunTccInTransaction(List<Class<?>> types) {
        return use(types, GlobalTransaction.class, Tcc.class)
                && use(types, Transactional.class, TransactionTemplate.class, TransactionOperations.class,
                        PlatformTransactionManager.class, TransactionInterceptor.class);
    }

    private static boolean mayStartSagaInListener(List<Class<?>> types) {
        return use(types, Saga.class)
                && (use(types, TransactionSynchronization.class, TransactionalApplicationListener.class)
                        || types.stream().anyMatch(EagerMessages::hasTransactionalListener));
    }

    private static boolean hasTransactionalListener(Class<?> type) {
        try {
            return Stream.of(type.getDeclaredMethods())
                    .anyMatch(method -> AnnotatedElementUtils.hasAnnotation(method, TransactionalEventListener.class));
        } catch (LinkageError skippedBySpring) {
            return false;
        }
    }

    private static boolean use(List<Class<?>> types, Class<?>... anyOf) {
        return types.stream().anyMatch(type -> ClassReferences.include(type, anyOf));
    }

    private static boolean hasTransactionalCaller(Class<?> type) {
        return ClassReferences.include(type, GlobalTransaction.class) && Stream.of(type.getDeclaredMethods())
                .anyMatch(method -> TransactionPointcut.annotationOf(method, type) != null
                        && TransactionalMethods.isReadWrite(method, type));
    }

    private static boolean isOfStarter(Class<?> type) {
        return Objects.equals(type.getProtectionDomain().getCodeSource(),
                EagerMessages.class.getProtectionDomain().getCodeSource());
    }
}
