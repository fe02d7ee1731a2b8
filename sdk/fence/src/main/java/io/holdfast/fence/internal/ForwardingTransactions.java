package io.holdfast.fence.internal;

import io.holdfast.fence.Transactions;
import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** Adds something to the way in which other transactions run, and forwards everything else. */
public abstract class ForwardingTransactions implements Transactions {

    private final Transactions delegate;

    public ForwardingTransactions(Transactions delegate) {
        this.delegate = delegate;
    }

    @Override
    public final void beforeCommit(LastStatement last) throws SQLException {
        delegate.beforeCommit(last);
    }

    @Override
    public final @Nullable Connection currentConnection() throws SQLException {
        return delegate.currentConnection();
    }

    @Override
    public final boolean selectsDatabase() {
        return delegate.selectsDatabase();
    }

    @Override
    public final <T> T onSelectedDatabase(Body<T> body) throws Exception {
        return delegate.onSelectedDatabase(body);
    }

    @Override
    public final @Nullable String rowTenant() {
        return delegate.rowTenant();
    }

    @Override
    public final boolean filtersRows() {
        return delegate.filtersRows();
    }

    @Override
    public final Runnable rejectWrites() {
        return delegate.rejectWrites();
    }

    @Override
    public final @Nullable Object stored(Object entity) {
        return delegate.stored(entity);
    }

    @Override
    public final void flush() {
        delegate.flush();
    }

    @Override
    public final boolean hasCallbacksAfterCommit() {
        return delegate.hasCallbacksAfterCommit();
    }

    @Override
    public final boolean hasCallbacksBeforeCommit() {
        return delegate.hasCallbacksBeforeCommit();
    }
}
