package io.holdfast.agent.table;

import io.holdfast.agent.hook.Hook;
import java.util.Collections;
import java.util.List;

/** The hooks of this package. */
public final class TableChecks {

    private TableChecks() {
    }

    public static List<Hook> hooks() {
        return Collections.emptyList();
    }
}
