package io.holdfast.spring.internal.instrumentation;

import io.holdfast.client.internal.propagation.StrayWrite;
import io.holdfast.fence.internal.workflow.RecordedSteps;
import io.holdfast.spring.internal.check.OwnConnectionCheck;
import io.holdfast.spring.internal.check.ReleasedLockCheck;
import io.holdfast.spring.internal.jpa.BranchVersions;
import io.holdfast.spring.internal.jpa.BypassedEntities;
import io.holdfast.spring.internal.jpa.CallerEntities;
import io.holdfast.spring.internal.jpa.DetachedEntities;
import io.holdfast.spring.internal.jpa.EarlyDetachments;
import io.holdfast.spring.internal.jpa.EntitiesAfterCommit;
import io.holdfast.spring.internal.jpa.EntitiesBetweenSteps;
import io.holdfast.spring.internal.jpa.EntitiesInBody;
import io.holdfast.spring.internal.jpa.EntitiesWithoutTransaction;
import io.holdfast.spring.internal.jpa.EntityLoads;
import io.holdfast.spring.internal.jpa.EntityWrites;
import io.holdfast.spring.internal.jpa.FlushedEntities;
import io.holdfast.spring.internal.jpa.HiddenEntities;
import io.holdfast.spring.internal.jpa.RacingEntities;
import io.holdfast.spring.internal.jpa.RereadEntities;
import io.holdfast.spring.internal.jpa.RevertedColumns;
import io.holdfast.spring.internal.jpa.StaleMerges;
import io.holdfast.spring.internal.jpa.StoredCopies;
import io.holdfast.spring.internal.jpa.UnflushedChanges;
import io.holdfast.spring.internal.transaction.DatabaseTransaction;
import io.holdfast.spring.internal.transaction.EntitiesBetweenCalls;
import io.holdfast.spring.internal.transaction.LateLocks;
import io.holdfast.spring.internal.workflow.DecidingReads;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.orm.jpa.AbstractEntityManagerFactoryBean;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Registers with Hibernate the checks for changes to entities that would be lost. */
public final class EntityChecks implements BeanPostProcessor, SmartInitializingSingleton {

    private final Predicate<String> isOn;
    private final List<AbstractEntityManagerFactoryBean> inBackground = new CopyOnWriteArrayList<>();

    /** @param isOn whether the check with a code is switched on */
    public EntityChecks(Predicate<String> isOn) {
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
            StoredCopies.watch(events);
            FlushedEntities.watch(events);
            // Listeners are prepended, so the more specific checks report a conflict first.
            RacingEntities.watch(events, isOn.test(ReleasedLockCheck.CODE));
            HiddenEntities.watch(events);
            EntitiesBetweenSteps.watch(events);
            if (isOn.test(DecidingReads.CODE)) {
                StaleMerges.watch(events);
            }
            EntitiesBesideTransaction.watch(events);
            EntitiesBetweenCalls.watch(events);
            LateLocks.watch(events);
            CallerEntities.watch(events);
            EarlyDetachments.watch(events, DatabaseTransaction::isDeciding);
            UnflushedChanges.watch(events);
            RevertedColumns.watch(events);
            RereadEntities.watch(events);
            BypassedEntities.watch(events);
            BranchVersions.watch(events);
            DetachedEntities.watch(events);
            if (isOn.test(OwnConnectionCheck.CODE)) {
                TableGenerators.watch(events);
            }
            new EntityWrites((entity, session) -> {
                refuseReadOnly();
                EntitiesWithoutTransaction.onWrite(entity);
                EarlyDetachments.follow(entity, session, DatabaseTransaction::isDeciding);
                EntitiesAfterCommit.onWrite(session);
            }).watch(events);
            EntityLoads.Observer inBody = isOn.test(EntitiesInBody.CODE) ? EntitiesInBody.observerOf(sessions) : null;
            new EntityLoads((entity, persister, session) -> {
                EntitiesWithoutTransaction.watch(entity, persister, session);
                LateLocks.onLoad(entity, session);
                EntitiesBetweenCalls.onLoad(entity);
                if (inBody != null) {
                    inBody.see(entity, persister, session);
                }
            }).watch(events);
        }
    }

    /** No statement follows that could be refused, because such a transaction is never flushed. */
    private static void refuseReadOnly() {
        if (!TransactionSynchronizationManager.isCurrentTransactionReadOnly()) {
            return;
        }
        String problem = "an entity is written in a read-only transaction, which is never flushed, and ";
        StrayWrite stray = StrayWrite.ofCurrentThread();
        if (stray != null) {
            throw stray.refusal(problem + stray.explanation());
        }
        if (RecordedSteps.isBetweenSteps()) {
            throw RecordedSteps.refusal(problem + "between the steps of a workflow. Move it into a step");
        }
    }
}
