package io.holdfast.agent.connection;

import io.holdfast.agent.hook.Hook;
import java.util.Collections;
import java.util.List;

/** The hooks of this package. */
public final class ConnectionChecks {

    private ConnectionChecks() {
    }

    public static List<Hook> hooks() {
        return Collections.emptyList();
    }
}
