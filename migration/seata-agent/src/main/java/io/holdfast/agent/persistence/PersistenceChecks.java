package io.holdfast.agent.persistence;

import io.holdfast.agent.hook.Hook;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A global rollback changes rows without the knowledge of the frameworks that have read or written them. */
public final class PersistenceChecks {

    private PersistenceChecks() {
    }

    public static List<Hook> hooks(DiscardListener listener) {
        return Stream
                .of(BoundSessions.hooks(), MyBatisBatches.hooks(listener), MyBatisCaches.hooks(),
                        MyBatisSessionCaches.hooks(),
                        HibernateCaches.hooks(), StaleEntities.hooks(), CurrentRows.hooks(), EntityUpdates.hooks(),
                        UnchangedMerges.hooks(), DiscardedLocks.hooks(), FencedSessions.hooks(),
                        SwallowedFailures.hooks())
                .flatMap(List::stream).collect(Collectors.toList());
    }
}
