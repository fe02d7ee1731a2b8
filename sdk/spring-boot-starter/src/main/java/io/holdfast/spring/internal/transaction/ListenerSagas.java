package io.holdfast.spring.internal.transaction;

import io.holdfast.client.internal.participant.ListenerWork;
import io.holdfast.spring.internal.jdbc.BoundConnections;
import io.holdfast.spring.internal.jpa.EntitiesAfterCommit;
import io.holdfast.spring.internal.settings.Library;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Decides whether a Saga below an after-commit listener follows a commit. In each method, {@code markers} is the database of the commit check,
 * or null if the application has none.
 */
public final class ListenerSagas {

    private ListenerSagas() {
    }

    /** Outside any transactional method. A commit now would release the locks that the listener's later writes rely on. */
    public static ListenerWork outsideMethod(@Nullable DataSource markers) {
        LostListenerWork.flushStatements();
        return markers != null && !TransactionSynchronizationManager.isCurrentTransactionReadOnly()
                && ListenerCommits.hasPendingWorkOn(markers)
                        ? ListenerWork.UNCOMMITTED
                        : ListenerWork.NONE;
    }

    /** In a transactional method, which has either begun a transaction or joined the ended one. A JDBC manager keeps that open, and so does a pool without auto-commit. */
    public static ListenerWork inMethod(@Nullable DataSource markers) {
        boolean hasJoined = ListenerCommits.isInEndedTransaction();
        if (!TransactionSynchronizationManager.isCurrentTransactionReadOnly()
                && (!hasJoined || markers != null && isKeptOpen(markers))) {
            return ListenerWork.UNCOMMITTED;
        }
        if (hasJoined) {
            LostListenerWork.refuse();
        }
        return ListenerWork.COMMITTED;
    }

    private static boolean isKeptOpen(DataSource database) {
        try {
            return BoundConnections.isHeldByJdbcManager(database)
                    || BoundConnections.isHeldByManager(database)
                            && TransactionSynchronizationManager
                                    .getResource(database) instanceof ConnectionHolder holder
                            && !holder.getConnection().getAutoCommit();
        } catch (SQLException reportedByCommit) {
            return true;
        }
    }

    /** Below a listener of an operation. Without a transaction of its own, the rules of that operation apply. */
    public static ListenerWork belowOperation(@Nullable DataSource markers) {
        DatabaseTransaction own = DatabaseTransaction.current();
        if (own != null) {
            return markers != null && own.isOn(markers) ? ListenerWork.UNCOMMITTED : ListenerWork.UNCOMMITTED_ELSEWHERE;
        }
        if (Library.HIBERNATE.isPresent() && ListenerCommits.isInEndedTransaction() && !CallAfterCommit.isRunning()) {
            EntitiesAfterCommit.beforeRemoteEffect();
        }
        return ListenerWork.NONE;
    }
}
