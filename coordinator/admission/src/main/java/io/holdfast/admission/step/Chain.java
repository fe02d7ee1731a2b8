package io.holdfast.admission.step;

import io.holdfast.auth.Principal;
import io.holdfast.core.Command;
import io.holdfast.core.Reply;
import io.holdfast.engine.Coordinator;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The caller of a command, and the steps that the command has yet to pass. Immutable. */
public final class Chain {

    private final List<AdmissionStep> steps;
    private final int position;
    private final Principal caller;
    private final Coordinator engine;
    private final Coordinator lookups;

    /** A chain that starts with the first of the steps, and ends at the engine. */
    public Chain(List<AdmissionStep> steps, Principal caller, Coordinator engine, Coordinator lookups) {
        this(steps, 0, caller, engine, lookups);
    }

    private Chain(List<AdmissionStep> steps, int position, Principal caller, Coordinator engine, Coordinator lookups) {
        this.steps = steps;
        this.position = position;
        this.caller = caller;
        this.engine = engine;
        this.lookups = lookups;
    }

    public Principal caller() {
        return caller;
    }

    /** For the queries of a step. They see every tenant, and count against the caller's share of the engine. */
    public Coordinator lookups() {
        return lookups;
    }

    /** For the queries of a step whose command already holds a place in that share. */
    public Coordinator engine() {
        return engine;
    }

    /** Runs the remaining steps, and then the command. */
    public CompletableFuture<Reply> proceed(Command command) {
        return position == steps.size()
                ? engine.submit(command)
                : steps.get(position).admit(command, new Chain(steps, position + 1, caller, engine, lookups));
    }
}
