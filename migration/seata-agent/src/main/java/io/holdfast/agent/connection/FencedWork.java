package io.holdfast.agent.connection;

import io.holdfast.agent.handoff.LostXid;
import io.holdfast.agent.handoff.Submitter;
import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.persistence.FencedSessions;
import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.setting.Waiver;
import io.holdfast.agent.sql.Effect;
import io.holdfast.agent.sql.Tokens;
import io.holdfast.agent.table.BranchLog;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import net.bytebuddy.matcher.ElementMatchers;
import org.jspecify.annotations.Nullable;

/** Checks the statements of a fenced TCC method, which must all suit the one local transaction of its fence. Confined to its thread. */
final class FencedWork {

    private static final ThreadLocal<@Nullable FencedWork> CURRENT = new ThreadLocal<>();

    final FencedAdvice advice = new FencedAdvice();
    private final String action;
    private final Submitter submitter;
    /** Null in phase 2. */
    private final @Nullable String boundXid = Seata.xid();
    private final @Nullable FencedWork outer = CURRENT.get();
    private final @Nullable Runnable stopFollowingTasks;

    private final FencedSessions sessions = FencedSessions.enter();
    private final Map<String, Set<Optional<String>>> selections = new HashMap<>();
    private final Set<String> insertedTables = new HashSet<>();
    private final Set<String> missedTables = new HashSet<>();
    private final FenceTransaction transaction;
    private final FencedChanges changes;
    private final Runnable stopObserving;
    /** Why the fence must not commit, even if the method or an aspect has caught the exception. */
    private @Nullable String failure;
    /** That of the first write, which is the fence row. */
    private @Nullable Connection fenced;
    private @Nullable FenceRow row;
    /** The open Spring transactions that have joined that of the fence. */
    private int joined;
    /** That of the outermost of them, which Spring ignores. */
    private int timeoutSeconds;

    private long joinedNanos;
    private boolean hasRead;
    /** Whether the outermost of them has begun with the snapshot and entities of an earlier read. */
    private boolean inheritsReads;
    private boolean hasWrittenSinceJoin;

    private FencedWork(String xid, String action, Submitter submitter) {
        this.action = action;
        this.submitter = submitter;
        transaction = new FenceTransaction(action);
        changes = new FencedChanges(action, submitter, advice);
        stopFollowingTasks = Waiver.PARTIAL_FENCE.lists(action) ? null : LostXid.followFence(xid, submitter);
        stopObserving = Veto.observe(reason -> failure = reason);
    }

    static List<Hook> hooks() {
        List<Hook> hooks = new ArrayList<>(
                FenceRow.hooks(row -> Optional.ofNullable(CURRENT.get()).ifPresent(current -> current.row = row)));
        for (String handler : Seata.FENCE_HANDLERS) {
            hooks.add(Hook.onSeata(handler, "prepareFence",
                    FencedWork::enterTry));
            hooks.add(Hook.onSeata(handler, ElementMatchers.namedOneOf("commitFence", "rollbackFence"),
                    call -> PhaseTwo.current().map(phase -> enterPhaseTwo(call, phase)).orElse(null)));
        }
        hooks.add(Hook.on(
                ElementMatchers.named("org.springframework.transaction.support.AbstractPlatformTransactionManager"),
                ElementMatchers.namedOneOf("getTransaction", "commit", "rollback"), call -> {
                    FencedWork current = running();
                    if (current != null && current.joined == 0 && !call.name().equals("getTransaction")) {
                        current.transaction.complete();
                    }
                    return current == null ? null : () -> current.follow(call);
                }));
        hooks.add(Hook.on(
                ElementMatchers.named("org.springframework.transaction.support.TransactionSynchronizationUtils"),
                ElementMatchers.named("triggerBeforeCommit"), call -> {
                    FencedWork current = running();
                    if (current != null && current.joined == 0) {
                        current.requireCompleteMethod();
                        current.sessions.beforeFenceCommits();
                        current.requireNoCallbacks();
                    }
                    return null;
                }));
        hooks.add(Hook.on(ElementMatchers.named("org.mybatis.spring.transaction.SpringManagedTransaction"),
                ElementMatchers.named("rollback"), call -> {
                    FencedWork current = running();
                    if (current != null && current.joined == 0
                            && Boolean.TRUE.equals(Members.field(call.target(), "isConnectionTransactional"))) {
                        current.transaction.ignoreRollback().ifPresent(reason -> current.failure = reason);
                    }
                    return null;
                }));
        return hooks;
    }

    /** Null until the fence has written its row. */
    static @Nullable FencedWork running() {
        FencedWork current = CURRENT.get();
        return current == null || current.fenced == null ? null : current;
    }

    static Optional<String> action() {
        return Optional.ofNullable(CURRENT.get()).map(current -> current.action);
    }

    /** It would commit before the fence, and again when phase 2 is repeated. */
    static void refuseTransactionInPhaseTwo() {
        FencedWork current = CURRENT.get();
        if (current != null && current.submitter == Submitter.FENCED_PHASE_TWO
                && !Waiver.PARTIAL_FENCE.lists(current.action)) {
            throw new IllegalStateException(Veto.refuse("the phase 2 of " + current.action
                    + " begins a global transaction, which its fence does not cover. Record that work in a table, and run it later."
                    + " If it is idempotent, set " + Waiver.PARTIAL_FENCE.property()));
        }
    }

    /** Also while the method has suspended its global transaction. */
    static boolean isOn(Connection connection) {
        FencedWork current = CURRENT.get();
        return current != null && current.uses(connection);
    }

    boolean uses(Connection connection) {
        return connection.equals(fenced);
    }

    /** The statements that have locked rows of a table. One that was sent together with others has no text. */
    Set<Optional<String>> selectionsOf(String table) {
        return selections.computeIfAbsent(table, key -> new HashSet<>());
    }

    void noteInsertion(String table) {
        insertedTables.add(table);
    }

    /** For a locking read or an update that has found no row, and thus locked none. */
    void noteMiss(String table) {
        missedTables.add(table);
    }

    boolean hasMissed(String table) {
        return missedTables.contains(table);
    }

    boolean hasInserted(String table) {
        return insertedTables.contains(table);
    }

    private static Completion enterTry(Call call) {
        EmptyConfirms.noteTry(call.argument(0), call.argument(1));
        String xid = (String) call.argument(0);
        Completion leave = enter(xid, (String) call.argument(2), Submitter.FENCED_TRY);
        FenceTransaction transaction = Objects.requireNonNull(CURRENT.get()).transaction;
        return () -> {
            leave.run();
            if (call.failure() == null && transaction.hasRequestedCommit()) {
                BranchLog.FENCE.noteCommit(xid, (Long) call.argument(1));
            }
        };
    }

    private static Completion enterPhaseTwo(Call call, PhaseTwo phase) {
        Method method = (Method) call.argument(0);
        Completion leave = enter(phase.xid, phase.action, Submitter.FENCED_PHASE_TWO);
        FencedWork work = Objects.requireNonNull(CURRENT.get());
        work.advice.expectPhaseTwo(call.argument(1), method.getName());
        if (call.name().equals("commitFence")) {
            work.changes.beginConfirm(call.argument(2), call.argument(3));
        }
        FencedSessions.enterMethod(call.argument(1), method.getName());
        return leave;
    }

    private static Completion enter(String xid, String action, Submitter submitter) {
        FencedWork work = new FencedWork(xid, action, submitter);
        CURRENT.set(work);
        return work::leave;
    }

    /** In phase 2, the checks include the final flush, but not later listeners, whose refusal would cause no retry. */
    static void beforeEnd(Connection connection, boolean commits) throws SQLException {
        FencedWork current = CURRENT.get();
        if (current != null && current.uses(connection)) {
            current.transaction.beforeEnd(connection, commits);
            if (commits && current.submitter == Submitter.FENCED_PHASE_TWO && current.failure == null) {
                current.leave();
            }
        }
    }

    /** Idempotent. */
    private void leave() {
        CURRENT.set(outer);
        sessions.leave();
        stopObserving.run();
        if (stopFollowingTasks != null) {
            stopFollowingTasks.run();
        }
    }

    private void follow(Call call) {
        if (call.name().equals("getTransaction")) {
            if (call.failure() == null && joined++ == 0) {
                join(call.arguments()[0]);
            }
        } else if (--joined == 0 && call.name().equals("commit") && call.failure() == null
                && !(Boolean) Members.get(call.argument(0), "isLocalRollbackOnly")) {
            commitJoined();
        }
        // With globalRollbackOnParticipationFailure=false, Spring would commit its writes with the fence.
        if (call.name().equals("rollback") && isParticipant(call.argument(0))) {
            failure = "a transaction of the action " + action + " has failed, but its fence would keep its writes";
        }
    }

    private static boolean isParticipant(Object status) {
        return (Boolean) Members.get(status, "hasTransaction") && !(Boolean) Members.get(status, "isNewTransaction")
                && !(Boolean) Members.get(status, "hasSavepoint");
    }

    private void commitJoined() {
        if (timeoutSeconds > 0 && System.nanoTime() - joinedNanos > TimeUnit.SECONDS.toNanos(timeoutSeconds)) {
            failure = "a transaction of the action " + action + " has exceeded its timeout";
        }
        try {
            sessions.commit();
        } catch (RuntimeException e) {
            failure = "a transaction of the action " + action + " has failed to flush its writes";
            throw e;
        }
    }

    private void join(@Nullable Object definition) {
        inheritsReads = hasRead;
        hasWrittenSinceJoin = false;
        joinedNanos = System.nanoTime();
        timeoutSeconds = definition == null ? 0 : (Integer) Members.get(definition, "getTimeout");
        if (definition != null) {
            sessions.begin(definition);
        }
    }

    private void requireCompleteMethod() {
        if (failure != null) {
            throw new IllegalStateException(Veto.refuse(failure));
        }
        if (advice.hasHiddenPhaseTwo()) {
            throw new IllegalStateException(Veto.refuse("an aspect has skipped the phase 2 of " + action
                    + ", or hidden its failure. Remove that fallback: Holdfast repeats a call that throws"));
        }
        if (!sessions.hasEnteredMethod() && !Waiver.PARTIAL_FENCE.lists(action)) {
            throw new IllegalStateException(Veto.refuse(
                    "the action " + action + " would get a phase 2 without its Try. Let no aspect or cache skip it,"
                            + " and implement it in a class that has or inherits its annotation"));
        }
        changes.review(row);
    }

    /** They would run after the rest of the method. After a crash, the fence would skip the retry that repeats one. */
    private void requireNoCallbacks() {
        if (!Waiver.PARTIAL_FENCE.lists(action) && SpringCallbacks.haveApplicationWork()) {
            throw new IllegalStateException(Veto.refuse("the action " + action
                    + " has a transaction listener or callback, which its fence would defer. Call it directly, or set "
                    + Waiver.PARTIAL_FENCE.property()));
        }
    }

    static void check(Connection connection, Tokens sql, Effect effect, boolean isPostgres) throws SQLException {
        FencedWork current = CURRENT.get();
        if (current != null && current.uses(connection)) {
            current.transaction.check(sql, effect, isPostgres);
        }
        if (current != null && effect == Effect.WRITE) {
            current.checkWrite(connection, sql);
        } else if (current != null && connection.equals(current.fenced) && Tables.isBusinessQuery(sql)) {
            current.checkRead(connection, effect, isPostgres);
        }
    }

    /** For MariaDB and MySQL. Returns the check that follows the call of a procedure on the connection of the fence. */
    static @Nullable Completion encloseProcedures(Call call, Connection connection, List<Tokens> statements)
            throws Exception {
        FencedWork current = running();
        return current != null && current.row != null && current.uses(connection)
                && statements.stream().anyMatch(FenceTransaction::isCall)
                        ? current.row.guard(call, current.action)
                        : null;
    }

    /** Call this before {@link #check}. Returns the code that notes the result of a statement of the method. */
    static @Nullable Completion countRows(Call call, Connection connection, List<Tokens> statements, Effect effect) {
        FencedWork current = running();
        return current == null || !current.uses(connection) ? null : current.changes.count(call, statements, effect);
    }

    private void checkWrite(Connection connection, Tokens sql) throws SQLException {
        hasWrittenSinceJoin = true;
        if (fenced == null) {
            fenced = connection;
            return;
        }
        if (uses(connection) && boundXid != null && !boundXid.equals(Seata.xid())) {
            throw new SQLException(Veto.refuse("the action " + action + " suspends its global transaction for a write,"
                    + " but a rollback of its fence would still undo that. Do independent work outside the action"));
        }
        if (!fenced.equals(connection) && !Tables.areUnmanaged(sql) && !Waiver.PARTIAL_FENCE.lists(action)) {
            throw new SQLException(
                    Veto.refuse("the action " + action + " writes on a connection that its fence does not cover."
                            + " Use that of its Spring transaction, or set " + Waiver.PARTIAL_FENCE.property()));
        }
    }

    /** A transaction that has taken a lock, also by a write, expects current data from then on. */
    private void checkRead(Connection connection, Effect effect, boolean isPostgres) throws SQLException {
        if (joined > 0 && inheritsReads && (effect == Effect.LOCK
                || hasWrittenSinceJoin && !isPostgres
                        && connection.getTransactionIsolation() == Connection.TRANSACTION_REPEATABLE_READ)) {
            throw new SQLException(Veto.refuse(
                    "a transaction within the action " + action + " takes locks, but shares the snapshot and entities"
                            + " of an earlier read through its fence. Lock before the first read"));
        }
        hasRead |= effect == Effect.NONE;
    }
}
