package io.holdfast.agent.machine;

import io.holdfast.agent.hook.Hook;
import java.util.Collections;
import java.util.List;

/** The hooks of this package. */
public final class MachineChecks {

    private MachineChecks() {
    }

    public static List<Hook> hooks() {
        return Collections.emptyList();
    }
}
