package io.holdfast.spring.internal.jpa;

import io.holdfast.client.internal.ClientRuntime;
import io.holdfast.client.internal.caller.LocalTransaction;
import io.holdfast.spring.internal.analysis.UsedFields;
import io.holdfast.spring.internal.jdbc.IndirectReads;
import io.holdfast.spring.internal.jdbc.SqlText;
import java.lang.reflect.Method;
import java.util.BitSet;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.FlushMode;
import org.hibernate.Hibernate;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.engine.spi.Status;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.MergeContext;
import org.hibernate.event.spi.MergeEvent;
import org.hibernate.event.spi.MergeEventListener;
import org.hibernate.event.spi.RefreshContext;
import org.hibernate.event.spi.RefreshEvent;
import org.hibernate.event.spi.RefreshEventListener;
import org.jspecify.annotations.Nullable;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;

/**
 * A caller and its local Trys share their sessions, which are flushed when they would be without Holdfast. This keeps one of them from
 * discarding the unflushed changes of another: a Confirm would follow without its reservation, or without the order. Belongs to one transaction.
 */
public final class UnflushedChanges implements LocalTransaction.Member {

    private static final ThreadLocal<@Nullable UnflushedChanges> OF_THREAD = new ThreadLocal<>();

    private static final String READS_UNFLUSHED = "this Try may read from the database what an earlier Try has not flushed yet";

    /** As they were when a Try last began or ended. */
    private Map<Object, PendingWrite> inherited = new IdentityHashMap<>();
    private final Map<Object, PendingWrite> ofTrys = new IdentityHashMap<>();
    private final Map<Object, PendingWrite> ofCaller = new IdentityHashMap<>();
    /** The Trys that have made those changes, each by the code that it runs. */
    private final Set<Supplier<UsedFields>> authors = new HashSet<>();
    private Supplier<UsedFields> running = () -> UsedFields.NONE;
    private @Nullable IndirectReads indirectReads;
    private boolean isInTry;
    private boolean flushesOnlyInherited;
    private @Nullable IllegalStateException loss;

    private UnflushedChanges() {
    }

    public static void watch(EventListenerRegistry events) {
        events.prependListeners(EventType.FLUSH, event -> beforeFlush());
        events.prependListeners(EventType.AUTO_FLUSH, event -> beforeFlush());
        events.appendListeners(EventType.FLUSH, event -> afterFlush(event.getSession()));
        events.appendListeners(EventType.AUTO_FLUSH, event -> {
            if (event.isFlushRequired()) {
                afterFlush(event.getSession());
            }
        });
        events.appendListeners(EventType.CLEAR, event -> afterClear(event.getSession()));
        events.appendListeners(EventType.MERGE, new MergeEventListener() {
            @Override
            public void onMerge(MergeEvent event) {
                UnflushedChanges changes = OF_THREAD.get();
                if (changes != null && event.getResult() != null && Hibernate.isInitialized(event.getOriginal())
                        && !event.getSession().getPersistenceContextInternal()
                                .isEntryFor(Hibernate.unproxy(event.getOriginal()))) {
                    changes.afterMergeOfCopy(Hibernate.unproxy(event.getResult()), event.getSession());
                }
            }

            @Override
            public void onMerge(MergeEvent event, MergeContext cascading) {
                onMerge(event);
            }
        });
        events.prependListeners(EventType.EVICT, event -> beforeDiscard(event.getObject(), event.getSession()));
        events.prependListeners(EventType.REFRESH, new RefreshEventListener() {
            @Override
            public void onRefresh(RefreshEvent event) {
                beforeDiscard(event.getObject(), event.getSession());
            }

            @Override
            public void onRefresh(RefreshEvent event, RefreshContext cascading) {
                onRefresh(event);
            }
        });
    }

    static void beginTry(LocalTransaction caller, Supplier<UsedFields> fields) {
        UnflushedChanges changes = OF_THREAD.get();
        if (changes == null) {
            changes = new UnflushedChanges();
            OF_THREAD.set(changes);
            caller.enlist(changes);
        }
        changes.attributeTo(changes.ofCaller);
        changes.isInTry = true;
        if (changes.ofTrys.isEmpty()) {
            changes.authors.clear();
        }
        changes.running = fields;
        if (!changes.ofTrys.isEmpty() && DerivedValues.mayBeRead(fields.get(), changes.ofTrys)) {
            changes.flushTrys(READS_UNFLUSHED);
        }
    }

    static void endTry() {
        UnflushedChanges changes = OF_THREAD.get();
        if (changes != null) {
            changes.isInTry = false;
            Map<Object, PendingWrite> before = new IdentityHashMap<>(changes.ofTrys);
            changes.attributeTo(changes.ofTrys);
            if (!before.equals(changes.ofTrys)) {
                changes.authors.add(changes.running);
            }
            changes.ofTrys.values().forEach(write -> RacingEntities.guard(write.session()));
        }
    }

    private void attributeTo(Map<Object, PendingWrite> author) {
        noteReadOnly();
        Map<Object, PendingWrite> pending = PendingWrite.ofThread();
        ofCaller.keySet().retainAll(pending.keySet());
        ofTrys.keySet().retainAll(pending.keySet());
        pending.forEach((entity, write) -> {
            if (!write.equals(inherited.get(entity))) {
                author.put(entity, write);
            }
        });
        inherited = pending;
    }

    /** The attributes that the running code has changed, without those that it has inherited. */
    static BitSet ownAttributes(Object entity, EntityEntry entry, SharedSessionContractImplementor session) {
        BitSet changed = EntityState.changedHere(entity, entry, session);
        UnflushedChanges changes = OF_THREAD.get();
        PendingWrite before = changes == null ? null : changes.inherited.get(entity);
        PendingWrite now = PendingWrite.of(entity, session);
        if (before != null && now != null) {
            IntStream.range(0, now.contents().size())
                    .filter(i -> now.contents().get(i).equals(before.contents().get(i))).forEach(changed::clear);
        }
        return changed;
    }

    /** Whether the statements of this thread belong to a flush in a Try that has changed nothing itself. */
    public static boolean isFlushingForOthers() {
        UnflushedChanges changes = OF_THREAD.get();
        return changes != null && changes.flushesOnlyInherited && OpenSessions.isFlushing();
    }

    /** For a statement that bypasses Hibernate. A Try must see the reservations of earlier ones. */
    public static void beforeStatement(String sql) {
        UnflushedChanges changes = OF_THREAD.get();
        if (changes != null && changes.isInTry && !changes.ofTrys.isEmpty()) {
            Set<String> words = SqlText.words(sql);
            // A Try can also read its own tables through a view or function.
            if (changes.ofTrys.values().stream().anyMatch(write -> write.mayWriteAny(words))
                    || SqlText.mayReturnRows(sql) && ClientRuntime.operation() != null && changes.authors.stream()
                            .anyMatch(author -> author.get().equals(changes.running.get()))
                            && changes.mayReadIndirectly(sql)) {
                changes.flushTrys(READS_UNFLUSHED);
            }
        }
    }

    private boolean mayReadIndirectly(String sql) {
        if (indirectReads == null) {
            indirectReads = new IndirectReads(ofTrys.values().iterator().next().session().getJdbcCoordinator()
                    .getLogicalConnection().getPhysicalConnection());
        }
        return indirectReads.arePossibleIn(sql);
    }

    /** Hibernate flushes only a whole session. Empty unless that includes something which the application may yet complete or discard. */
    private Optional<String> unfinishedWork() {
        if (!isInTry) {
            attributeTo(ofCaller);
        }
        return ofCaller.values().stream().findAny()
                .map(write -> "the caller's changes to " + write.persister().getEntityName())
                .or(() -> PendingWrite.ofThread().entrySet().stream()
                        .filter(one -> !one.getValue().equals(inherited.get(one.getKey()))).findAny()
                        .map(one -> "this Try's changes to " + one.getValue().persister().getEntityName()))
                .or(() -> UncascadedEntities.ofThread(Integer.MAX_VALUE).exist()
                        ? Optional.of("a new entity by cascade")
                        : Optional.empty())
                .or(() -> EarlyFlushes.observableIn(ofTrys));
    }

    private void requireNoUnfinishedWork(String reason) {
        String work = unfinishedWork().orElse(null);
        if (work != null) {
            loss = new IllegalStateException(reason + ", and a flush would also save " + work
                    + ". Call flush() before that point, for example at the end of each Try");
            throw loss;
        }
    }

    private void flushTrys(String reason) {
        if (!OpenSessions.isInEntityCallback()) {
            requireNoUnfinishedWork(reason);
            OpenSessions.flush(Integer.MAX_VALUE);
        }
    }

    /** Called before the flush that precedes the decision, which Hibernate would have skipped. */
    public static void requireNoneInManualMode() {
        if (OpenSessions.haveManualFlushMode()) {
            PendingWrite.ofThread().values().stream()
                    .filter(write -> write.session().getHibernateFlushMode() == FlushMode.MANUAL).findAny()
                    .ifPresent(write -> {
                        throw new IllegalStateException("a session with FlushMode.MANUAL has unflushed changes to "
                                + write.persister().getEntityName()
                                + " at the commit of a global transaction. Call flush() to save them, or clear() to discard them");
                    });
        }
    }

    /** For a transactional method. Hibernate reports a cleared session only afterwards. */
    public static void beforeCall(Method method) {
        UnflushedChanges changes = OF_THREAD.get();
        if (changes != null && !changes.ofOthers().isEmpty()) {
            MergedAnnotation<?> query = MergedAnnotations.from(method)
                    .get("org.springframework.data.jpa.repository.Modifying");
            if (query.isPresent() && query.getBoolean("clearAutomatically") && changes.isInTry
                    && changes.unfinishedWork().isEmpty()) {
                OpenSessions.flush(Integer.MAX_VALUE);
            }
        }
    }

    private Map<Object, PendingWrite> ofOthers() {
        return isInTry ? inherited : ofTrys;
    }

    private static void beforeFlush() {
        UnflushedChanges changes = OF_THREAD.get();
        if (changes != null && !OpenSessions.isFlushing()) {
            changes.noteReadOnly();
            changes.flushesOnlyInherited = changes.isInTry && !changes.inherited.isEmpty()
                    && PendingWrite.ofThread().entrySet().stream()
                            .allMatch(one -> one.getValue().equals(changes.inherited.get(one.getKey())));
        }
    }

    private static void afterFlush(SharedSessionContractImplementor session) {
        UnflushedChanges changes = OF_THREAD.get();
        if (changes != null) {
            Stream.of(changes.inherited, changes.ofTrys, changes.ofCaller)
                    .forEach(writes -> writes.values().removeIf(write -> write.session().equals(session)));
        }
    }

    /** It throws nothing, because a rollback clears the session too. */
    private static void afterClear(SharedSessionContractImplementor session) {
        UnflushedChanges changes = OF_THREAD.get();
        if (changes != null) {
            changes.ofOthers().values().stream().filter(write -> write.session().equals(session)).findAny()
                    .ifPresent(write -> changes.loss = discarded("clear() has discarded", write));
        }
    }

    /** Hibernate has no event for it. */
    private void noteReadOnly() {
        ofOthers().forEach((entity, write) -> {
            EntityEntry entry = write.session().getPersistenceContextInternal().getEntry(entity);
            if (entry != null && entry.getStatus() == Status.READ_ONLY && write.status() == Status.MANAGED
                    && entry.isExistsInDatabase()) {
                loss = discarded("setReadOnly() has discarded", write);
            }
        });
    }

    /** Until the flush, the version of an older copy still matches. */
    private void afterMergeOfCopy(Object entity, SharedSessionContractImplementor session) {
        PendingWrite write = ofOthers().get(entity);
        EntityEntry entry = session.getPersistenceContextInternal().getEntry(entity);
        if (write != null && entry != null && EntityState.isLoaded(entry) && write.isRevertedIn(entity, entry)) {
            loss = discarded("the merge of an older copy has discarded", write);
        }
    }

    private static void beforeDiscard(@Nullable Object value, SharedSessionContractImplementor session) {
        UnflushedChanges changes = OF_THREAD.get();
        Object entity = changes != null && value != null && Hibernate.isInitialized(value)
                ? Hibernate.unproxy(value)
                : null;
        if (changes != null && entity != null && !changes.ofOthers().isEmpty()) {
            changes.saveBeforeDiscard(entity, session);
        }
    }

    private void saveBeforeDiscard(Object root, SharedSessionContractImplementor session) {

        // A refresh can cascade within its query, without an event.
        Set<Object> cascaded = EntityGraph.cascadedFrom(root, session);
        Map<Object, PendingWrite> writes = new IdentityHashMap<>();
        cascaded.forEach(entity -> Optional.ofNullable(PendingWrite.of(entity, session))
                .ifPresent(write -> writes.put(entity, write)));
        if (writes.keySet().stream().anyMatch(ofOthers()::containsKey)) {
            writes.forEach((entity, write) -> {
                if (!write.equals(inherited.get(entity))) {
                    loss = discarded("refresh() or detach() would discard", write);
                    throw loss;
                }
            });
            requireNoUnfinishedWork("refresh() or detach() would discard unflushed changes that the Confirms rely on");
            session.flush();
        }
    }

    private static IllegalStateException discarded(String action, PendingWrite write) {
        return new IllegalStateException(action + " unflushed changes to " + write.persister().getEntityName()
                + " that a local Try or its caller has made, and that the Confirms rely on. Call flush() first, or set flushAutomatically on the query");
    }

    @Override
    public void verify() {
        noteReadOnly();
        if (loss != null) {
            throw loss;
        }
    }

    @Override
    public void ended(LocalTransaction.Ending ending) {
        OF_THREAD.remove();
        if (ending != LocalTransaction.Ending.COMMITTED) {
            ofTrys.forEach(
                    (entity, write) -> DetachedEntities.rememberUnsaved(entity, write.persister(), write.session()));
        }
    }
}
