package io.holdfast.spring.internal.jpa;

import java.util.ArrayList;
import java.util.List;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The JPA sessions of this thread's transactions, which Spring hides while a method with {@code NOT_SUPPORTED} runs. */
public final class SuspendedSessions {

    private record Session(TransactionExecution transaction, EntityManagerHolder holder) {}

    private static final ThreadLocal<List<Session>> OF_THREAD = ThreadLocal.withInitial(ArrayList::new);

    private SuspendedSessions() {
    }

    public static void begun(TransactionExecution transaction) {
        for (Object resource : TransactionSynchronizationManager.getResourceMap().values()) {
            if (resource instanceof EntityManagerHolder holder) {
                OF_THREAD.get().add(new Session(transaction, holder));
            }
        }
    }

    /** Called after the last listener of a transaction. */
    public static void ended(TransactionExecution transaction) {
        OF_THREAD.get().removeIf(session -> session.transaction().equals(transaction));
    }

    /** The holders that are not bound to the thread now. */
    public static List<Object> holders() {
        return OF_THREAD.get().stream().<Object>map(Session::holder).distinct()
                .filter(holder -> !TransactionSynchronizationManager.getResourceMap().containsValue(holder)).toList();
    }
}
