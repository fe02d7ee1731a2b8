package io.holdfast.agent.connection;

import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.sql.RecentVerdicts.Inspection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** The intercepted code that a thread is running. Scopes nest. */
enum Scope {

    AT_TEMPLATE,
    XA_TEMPLATE,
    /** Seata's AT connection commits or rolls back. */
    PROXY,
    /** The client undoes an AT branch, or refreshes the metadata of its tables. */
    AT_MAINTENANCE,
    /** A driver, a pool or the Saga store runs its own statements. */
    INTERNAL,
    /** Spring rolls back a local transaction, and closes its sessions. */
    SPRING_ROLLBACK,
    /** The template of {@code @GlobalTransactional} begins a transaction. */
    TEMPLATE_BEGIN,
    /** A decision through {@code reload(xid)} must leave the xid bound. */
    KEPT_XID,
    /** Seata unbinds the xid to resume it later, or because the transaction has ended. */
    SUSPENSION;

    private static final ThreadLocal<List<Scope>> ENTERED = ThreadLocal.withInitial(ArrayList::new);

    /** Returns the code that leaves the scope. */
    Completion enter() {
        push();
        return Scope::pop;
    }

    <V> V inspect(Inspection<V> inspection) throws SQLException {
        push();
        try {
            return inspection.run();
        } finally {
            pop();
        }
    }

    void push() {
        ENTERED.get().add(this);
    }

    static void pop() {
        List<Scope> entered = ENTERED.get();
        entered.remove(entered.size() - 1);
    }

    Completion enter(Completion afterwards) {
        Completion leave = enter();
        return () -> {
            leave.run();
            afterwards.run();
        };
    }

    boolean isEntered() {
        return ENTERED.get().contains(this);
    }

    boolean isInnermost() {
        List<Scope> entered = ENTERED.get();
        return !entered.isEmpty() && entered.get(entered.size() - 1) == this;
    }
}
