package io.holdfast.agent.hook;

import java.util.Arrays;
import java.util.List;

/** The hooks that together correct one defect of the client. Immutable. */
public final class Repair {

    final String name;
    final List<Hook> hooks;

    private Repair(String name, List<Hook> hooks) {
        this.name = name;
        this.hooks = hooks;
    }

    /** @param name identifies the repair in error messages */
    public static Repair of(String name, Hook... hooks) {
        return new Repair(name, Arrays.asList(hooks));
    }
}
