package io.holdfast.agent.connection;

import io.holdfast.agent.setting.Waiver;
import org.jspecify.annotations.Nullable;

/** What the definition of a state machine says about one of its service tasks. Thread-safe. */
public final class StateDeclaration {

    public enum Access {
        READ,
        /** A compensation undoes its writes after the result false. */
        COMPENSABLE_WRITE,
        FINAL_WRITE,
        /** The definition is unsupported or waived. */
        UNCHECKED
    }

    final String name;
    final Access access;
    final StateResults results;
    /** Null unless it is a compensation. */
    final @Nullable String compensated;

    public StateDeclaration(String name, Access access, @Nullable String compensated, StateResults results) {
        this.results = results;
        this.name = name;
        this.access = access;
        this.compensated = compensated;
    }

    boolean needsFence() {
        return access != Access.READ && access != Access.UNCHECKED && !Waiver.NO_FENCE.lists(name);
    }
}
