package io.holdfast.agent.statement;

import io.holdfast.agent.hook.Hook;
import java.util.Collections;
import java.util.List;

/** The hooks of this package. */
public final class StatementChecks {

    private StatementChecks() {
    }

    public static List<Hook> hooks() {
        return Collections.emptyList();
    }
}
