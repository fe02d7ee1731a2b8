package io.holdfast.spring.internal.jpa;

import io.holdfast.client.internal.caller.Refusals;
import io.holdfast.spring.internal.jdbc.SqlText;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;

/**
 * The flush that stands for the commit of a method that an operation calls. It is omitted while it would also insert an entity that the
 * operation is still building, and postponed while a listener may complete one. Belongs to one transaction.
 */
public final class CallFlush {
    private final Map<Object, PendingWrite> omitted = new IdentityHashMap<>(1);
    private UncascadedEntities unfinished = UncascadedEntities.NONE;
    private Map<Object, PendingWrite> beforeCall = Map.of();
    private FlushedEntities ofLastCall = FlushedEntities.NONE;
    private boolean isPostponed;

    /** @param ofOperation those that exist when the call begins */
    public void beforeCall(UncascadedEntities ofOperation) {
        ofLastCall = FlushedEntities.NONE;
        unfinished = ofOperation;
        beforeCall = unfinished.exist() ? PendingWrite.ofThread() : Map.of();
    }

    /**
    * @param maxEntities a larger session is skipped
    * @param hasListeners whether code of the application runs before the commit
    */
    public void afterCall(int maxEntities, boolean hasListeners) {
        boolean isPossible = !unfinished.remain();
        isPostponed = isPossible && hasListeners;
        if (isPossible && !hasListeners) {
            run(maxEntities);
            return;
        }
        PendingWrite.ofThread().forEach((entity, write) -> {
            if (!write.equals(beforeCall.get(entity))) {
                omitted.put(entity, write);
            }
        });
    }

    /** @throws IllegalStateException if this statement, which bypasses Hibernate, would miss the writes of a call */
    public void beforeStatement(String sql) {
        flushPostponed();
        if (omitted.isEmpty()) {
            return;
        }
        Set<String> words = SqlText.words(sql);
        omitted.forEach((entity, write) -> {
            if (write.mayWriteAny(words) && PendingWrite.of(entity, write.session()) != null) {
                throw Refusals.lasting(new IllegalStateException(
                        "this statement would miss the changes that an earlier call has made to "
                                + write.persister().getEntityName()
                                + ", because a flush would also have inserted a new entity by cascade."
                                + " Save that entity before the call, or call flush()"));
            }
        });
    }

    /** The operation has returned, and its listeners follow. */
    public void leaveToCommit() {
        ofLastCall.beforeCommit();
        isPostponed = false;
        omitted.clear();
    }

    /** The next call or statement must see the rows. */
    public void flushPostponed() {
        if (isPostponed && !OpenSessions.isInEntityCallback()) {
            isPostponed = false;
            run(Integer.MAX_VALUE);
        }
    }

    /** @param maxEntities a larger session is skipped */
    public void run(int maxEntities) {
        omitted.clear();
        ofLastCall = FlushedEntities.afterFlushOf(OpenSessions.flush(maxEntities));
    }
}
