package io.holdfast.examples.participant;

import io.holdfast.api.Operation;

/**
 * One address of a participant.
 *
 * @param path      the URL path
 * @param operation the operation that is allowed there
 * @param effect    its effect
 * @param fenced    whether the fence protects it; false only for an intentional bug
 */
public record Route(String path, Operation operation, LocalEffect effect, boolean fenced) {
    public Route(String path, Operation operation, LocalEffect effect) {
        this(path, operation, effect, true);
    }

    /** Replaces the effect of the given operation by an intentional bug. */
    public Route doing(Operation wrongly, LocalEffect wrong) {
        return operation == wrongly ? new Route(path, operation, wrong, fenced) : this;
    }

    /** The same address without a fence, to show the consequences. */
    public Route withoutFence() {
        return new Route(path, operation, effect, false);
    }
}
