package io.holdfast.agent.statement;

import java.sql.SQLException;
/** What a statement does, and thus what the client has to do for it. Implementations are immutable. */
interface Effect {

    /** Needs neither locks nor an undo log. */
    Effect READ = new Effect() {
    };

    /** Needs an undo log. */
    interface Write extends Effect {

        /** @throws Unverifiable unless the images cover each row and column that the statement has written */
        void verify(Outcome outcome) throws SQLException;
    }

    /** Has to wait for the global locks of its rows. */
    final class LockingRead implements Effect {

        final Condition condition;

        LockingRead(Condition condition) {
            this.condition = condition;
        }
    }
}
