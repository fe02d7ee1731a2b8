package io.holdfast.spring.internal.jpa;

import org.hibernate.SessionEventListener;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.jspecify.annotations.Nullable;

/** Runs code when the statement that a session is preparing has been executed, before Hibernate reads its rows. Belongs to its session. */
public final class AfterStatement implements SessionEventListener {

    private static final long serialVersionUID = 1L;

    private transient @Nullable Runnable next;
    private transient @Nullable RuntimeException failure;

    public AfterStatement(SharedSessionContractImplementor session) {
        session.getEventListenerManager().addListener(this);
    }

    public void run(Runnable code) {
        next = code;
    }

    @Override
    public void jdbcExecuteStatementEnd() {
        Runnable code = next;
        next = null;
        try {
            if (code != null) {
                code.run();
            }
        } catch (RuntimeException e) {
            // The statement may have failed too, and this would replace its exception.
            failure = e;
        }
    }

    public void requireNoFailure() {
        if (failure != null) {
            throw failure;
        }
    }
}
