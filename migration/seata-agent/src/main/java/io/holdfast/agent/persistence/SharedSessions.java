package io.holdfast.agent.persistence;

import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import net.bytebuddy.matcher.ElementMatchers;

/** The JPA and MyBatis sessions of a fence, which outlive the local transactions that it merges. Confined to its thread. */
public final class SharedSessions {
    private static final ThreadLocal<Boolean> IS_FLUSHING = ThreadLocal.withInitial(() -> false);

    /** The tables that SQL has changed while they had entities. */
    private final Set<String> bypassed = new HashSet<>();

    static List<Hook> hooks() {
        return Collections.singletonList(
                Hook.on(ElementMatchers.named("org.hibernate.event.internal.AbstractFlushingEventListener"),
                        ElementMatchers.named("performExecutions"), call -> {
                            boolean wasFlushing = IS_FLUSHING.get();
                            IS_FLUSHING.set(true);
                            return () -> IS_FLUSHING.set(wasFlushing);
                        }));
    }

    /** @param changed the tables whose existing rows the statement can change */
    public void beforeStatement(List<String> changed) {
        MyBatisSessionCaches.expire();
        if (!IS_FLUSHING.get()) {
            changed.stream().filter(SharedSessions::hasEntities).forEach(bypassed::add);
        }
    }

    /** Sends what the commit of a merged transaction would have written. */
    public void flush() {
        BoundSessions.flushEntities();
        BoundSessions.flushMyBatis();
    }

    /** A table whose entities may have older values than their rows. */
    public Optional<String> outdatedTable() {
        bypassed.removeIf(table -> !hasEntities(table));
        return bypassed.stream().findAny();
    }

    private static boolean hasEntities(String table) {
        return BoundSessions.persistenceContexts().stream().map(context -> Members.get(context, "getDelegate"))
                .filter(session -> Members.has(session, "getPersistenceContext"))
                .flatMap(session -> LoadedEntity.allOf(session).stream()).flatMap(LoadedEntity::tables)
                .map(LockedRows::plainName).anyMatch(table::equals);
    }
}
