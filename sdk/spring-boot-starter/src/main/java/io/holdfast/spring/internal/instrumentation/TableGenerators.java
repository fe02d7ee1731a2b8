package io.holdfast.spring.internal.instrumentation;

import io.holdfast.spring.internal.transaction.LocalTry;
import org.hibernate.Hibernate;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.PersistContext;
import org.hibernate.event.spi.PersistEvent;
import org.hibernate.event.spi.PersistEventListener;
import org.hibernate.generator.Generator;
import org.hibernate.id.enhanced.SequenceStyleGenerator;
import org.hibernate.id.enhanced.TableGenerator;
import org.hibernate.persister.entity.EntityPersister;

/** Check P10 for a Try in the transaction of its caller: Hibernate takes a second connection for an id that comes from a table. */
final class TableGenerators implements PersistEventListener {

    static void watch(EventListenerRegistry events) {
        events.prependListeners(EventType.PERSIST, new TableGenerators());
    }

    @Override
    public void onPersist(PersistEvent event) {
        Object entity = event.getObject();
        if (!LocalTry.isJoining() || !Hibernate.isInitialized(entity)
                || event.getSession().getPersistenceContextInternal().isEntryFor(Hibernate.unproxy(entity))) {
            return;
        }
        EntityPersister persister = event.getSession().getFactory().getMappingMetamodel()
                .findEntityDescriptor(Hibernate.getClass(entity));
        if (persister != null && usesTable(persister.getGenerator())) {
            throw LocalTry.secondConnection(persister.getEntityName() + " gets its id from a table",
                    "Use a sequence or an identity column, set holdfast.checks=P10 if the pool cannot be exhausted");
        }
    }

    @Override
    public void onPersist(PersistEvent event, PersistContext cascading) {
        onPersist(event);
    }

    private static boolean usesTable(Generator ids) {
        return ids instanceof TableGenerator
                || ids instanceof SequenceStyleGenerator sequence
                        && !sequence.getDatabaseStructure().isPhysicalSequence();
    }
}
