package io.holdfast.agent.connection;

import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.sql.Effect;
import io.holdfast.agent.sql.Tokens;
import java.sql.SQLException;
import java.util.Objects;

/** An AT transaction would commit without a write or locking read whose exception the application catches, as after a lock conflict. */
final class FailedStatements {

    private FailedStatements() {
    }

    /** @param statement Seata's {@code StatementProxy} */
    static void note(Object statement, Throwable failure) {
        // Isolation decides whether a transaction may rely on a violation.
        if (Seata.xid() == null || Participation.current() != Participation.AT || Scope.INTERNAL.isEntered()
                || failure instanceof SQLException && Isolation.dependsOnRows((SQLException) failure)) {
            return;
        }
        boolean isPostgres = "postgresql"
                .equals(Members.call(Members.get(statement, "getConnectionProxy"), "getDbType"));
        if (Tokens.split(Objects.toString(Members.call(statement, "getTargetSQL"), ""), isPostgres).stream()
                .map(Effect::of).anyMatch(effect -> effect == Effect.WRITE || effect == Effect.LOCK)) {
            LocalRollbacks.mark(Seata.xid(), "a write or locking read has thrown " + failure.getClass().getName());
        }
    }
}
