package io.holdfast.spring;

import io.holdfast.client.BodyChecks;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.PostLoadEvent;

/** Check T16: a body changes an entity that it has loaded, as it would in a database transaction, and nothing saves it. Thread-safe. */
final class EntitiesInBody implements BodyChecks.Check {

    static final String CODE = "T16";

    private final Map<Object, LoadedEntity> loaded = new IdentityHashMap<>();

    static void watch(EventListenerRegistry events) {
        events.appendListeners(EventType.POST_LOAD, (PostLoadEvent event) -> {
            EntitiesInBody body = BodyChecks.current(EntitiesInBody.class, EntitiesInBody::new);
            if (body != null) {
                body.add(event);
            }
        });
    }

    private synchronized void add(PostLoadEvent event) {
        if (loaded.size() < LoadedEntity.MAX_WATCHED) {
            loaded.put(event.getEntity(), new LoadedEntity(event));
        }
    }

    /** A branch may save its payload in the Confirm. */
    @Override
    public synchronized void verify(List<Object> payloads) {
        HeldObjects.inPayload(payloads).forEach(loaded::remove);
        loaded.values().stream().flatMap(entity -> entity.unwrittenAttribute().stream()).findFirst()
                .ifPresent(attribute -> {
                    throw new IllegalStateException("[holdfast " + CODE + "] " + attribute + " was changed in a global"
                            + " transaction, which is no database transaction and does not save it. Change it in a"
                            + " branch. If it is saved in another way, set " + DeclarationChecks.SETTING + "=" + CODE);
                });
    }
}
