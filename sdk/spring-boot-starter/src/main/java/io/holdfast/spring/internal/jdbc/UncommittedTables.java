package io.holdfast.spring.internal.jdbc;

import io.holdfast.client.internal.propagation.CurrentScope;
import io.holdfast.client.internal.propagation.StrayWrite;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * The tables that the finished {@code CalledTransactions calls} of an operation have written. Without the fence they would have committed, so
 * a query on another connection expects their rows. Belongs to one transaction; its tasks read it.
 */
public final class UncommittedTables implements CallObserver, TransactionSynchronization {

    private static final Map<Object, UncommittedTables> OF_SCOPE = new ConcurrentHashMap<>();

    private final Object scope;
    private final Thread owner = Thread.currentThread();
    /** Few operations read on another connection, so the statements are classified only then. */
    private final Set<String> statements = ConcurrentHashMap.newKeySet();
    private final Set<String> ofRunningCall = new HashSet<>();
    private boolean isInCall;
    private boolean isSuspended;
    private @Nullable IllegalStateException refusal;

    private UncommittedTables(Object scope) {
        this.scope = scope;
    }

    /** Follows the transaction of this thread until it ends; null if it is not that of a branch. */
    public static @Nullable UncommittedTables register() {
        Object scope = CurrentScope.get();
        if (scope == null || !TransactionSynchronizationManager.isSynchronizationActive()) {
            return null;
        }
        UncommittedTables tables = new UncommittedTables(scope);
        TransactionSynchronizationManager.registerSynchronization(tables);
        OF_SCOPE.put(scope, tables);
        return tables;
    }

    @Override
    public void beforeStatement(String sql) {
        if (!isSuspended) {
            (isInCall ? ofRunningCall : statements).add(sql);
        }
    }

    @Override
    public void beginCall() {
        isInCall = true;
    }

    @Override
    public void endCall() {
        isInCall = false;
        statements.addAll(ofRunningCall);
        ofRunningCall.clear();
    }

    /** Whether this thread belongs to an operation, and uses another connection. */
    public static boolean areHidden() {
        return hidden() != null;
    }

    private static @Nullable UncommittedTables hidden() {
        Object scope = OF_SCOPE.isEmpty() ? null : CurrentScope.opener();
        UncommittedTables tables = scope == null ? null : OF_SCOPE.get(scope);
        return tables != null && (!tables.isOwner() || tables.isSuspended) ? tables : null;
    }

    private boolean isOwner() {
        return owner.equals(Thread.currentThread());
    }

    /** Refuses a query that would miss rows. That of a task first waits for the operation to end. */
    public static void check(String sql) {
        UncommittedTables tables = hidden();
        if (tables != null && SqlText.onlyReads(sql)) {
            tables.statements.stream().filter(SqlText::mayChangeData).flatMap(SqlText::writtenTables)
                    .filter(SqlText.words(sql)::contains).findAny().ifPresent(tables::beforeReadOf);
        }
    }

    private void beforeReadOf(String table) {
        if (isOwner()) {
            refusal = refusalOf(table);
            throw refusal;
        }
        if (StrayWrite.ofCurrentThread() != null) {
            throw refusalOf(table);
        }
    }

    private static IllegalStateException refusalOf(String table) {
        return new IllegalStateException("the operation reads " + table + " on another connection, which cannot see"
                + " its uncommitted writes: the fence commits when the operation ends. Read on the operation's"
                + " thread, without REQUIRES_NEW or NOT_SUPPORTED, or before the write. To read the previously"
                + " committed rows, make the operation @Transactional, or use TransactionContext.independently");
    }

    @Override
    public void requireNoFinding() {
        if (refusal != null) {
            throw refusal;
        }
    }

    @Override
    public void suspend() {
        isSuspended = true;
    }

    @Override
    public void resume() {
        isSuspended = false;
    }

    /** Before the listeners of the application read the rows. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public void afterCommit() {
        OF_SCOPE.remove(scope, this);
    }

    @Override
    public void afterCompletion(int status) {
        OF_SCOPE.remove(scope, this);
    }
}
