package io.holdfast.agent.connection;

import io.holdfast.agent.setting.Waiver;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** What a state machine or an annotation says about a method that can call the Saga fence. Immutable. */
public final class StepDeclaration {

    /** In the context of a Saga action whose writes the agent has confined to the fence. */
    public static final String FENCED_KEY = "sys::sagaFence";

    public enum Access {
        READ,
        /** A compensation undoes its writes after the result false. */
        COMPENSABLE_WRITE,
        FINAL_WRITE,
        /** A Confirm or Cancel, or a request of it. Only that request needs the Saga fence. */
        PHASE_TWO,
        /** The definition is unsupported or waived. */
        UNCHECKED
    }

    enum Direction {
        FORWARD,
        /** That of a compensation, or of a Cancel without {@code useTCCFence}. */
        BACKWARD
    }

    /** Where the method runs. */
    enum Site {
        LOCAL,
        /** In a service that the step has called. The step can make further calls, and interprets the result. */
        REMOTE
    }

    /** That by which waivers list it. A state's begins with that of its state machine. */
    final String name;
    /** Such as {@code the state Debit}. */
    final String description;
    final Access access;
    /** Null unless it is one. */
    final @Nullable Compensation compensation;
    /** Whether the Saga cannot succeed after a result. */
    final Predicate<Object> isFailure;
    final Site site;
    final Direction direction;

    private StepDeclaration(String name, String description, Access access, @Nullable Compensation compensation,
            Predicate<Object> isFailure, Site site, Direction direction) {
        this.direction = direction;
        this.site = site;
        this.name = name;
        this.description = description;
        this.access = access;
        this.compensation = compensation;
        this.isFailure = isFailure;
    }

    public static StepDeclaration ofState(String machine, String state, Access access,
            @Nullable Compensation compensation, Predicate<Object> isFailure) {
        return new StepDeclaration(machine + "." + state, "the state " + state, access, compensation, isFailure,
                Site.LOCAL, compensation == null ? Direction.FORWARD : Direction.BACKWARD);
    }

    public static StepDeclaration ofSagaAction(String name) {
        return ofAction(name, "the action ", Access.COMPENSABLE_WRITE, null, Direction.FORWARD);
    }

    static StepDeclaration ofCompensation(PhaseTwo phase) {
        boolean predatesFence = !phase.data.contains('"' + FENCED_KEY + '"') && !Waiver.NO_FENCE.lists(phase.action);
        return ofAction(phase.action, "the compensation of ", Access.FINAL_WRITE,
                new Compensation(phase.action, predatesFence), Direction.BACKWARD);
    }

    static StepDeclaration ofTccPhaseTwo(PhaseTwo phase) {
        return ofAction(phase.action, "the phase 2 of ", Access.PHASE_TWO, null, phase.direction);
    }

    private static StepDeclaration ofAction(String name, String role, Access access,
            @Nullable Compensation compensation, Direction direction) {
        return new StepDeclaration(name, role + name, access, compensation, result -> false, Site.LOCAL, direction);
    }

    static StepDeclaration ofRequest(String name, Access access, @Nullable Compensation compensation,
            Direction direction) {
        return new StepDeclaration(name, "the request of " + name, access, compensation, result -> false, Site.REMOTE,
                direction);
    }

    /** Whether it is repeated until it succeeds, instead of failing its transaction. */
    boolean isRetried() {
        return access == Access.PHASE_TWO || compensation != null;
    }

    /** Whether it may leave the fence to the services that it calls. */
    boolean hasRemoteFence() {
        return site == Site.LOCAL && needsFence() && Waiver.REMOTE_FENCE.lists(name);
    }

    public boolean needsFence() {
        if (access == Access.PHASE_TWO) {
            // The provider of an action with a fence of its own receives its phase 2 as a request.
            return site == Site.REMOTE && !fenceWaiver().lists(name) && !Waiver.NO_FENCE.lists(name);
        }
        return access != Access.READ && access != Access.UNCHECKED && !fenceWaiver().lists(name);
    }

    /** Whether its attempts must reach the same fences. Unlike {@link #needsFence}, this includes each phase 2. */
    boolean checksEffects() {
        return access == Access.PHASE_TWO && site == Site.LOCAL ? !fenceWaiver().lists(name) : needsFence();
    }

    /** One application can both send and receive the requests of a state. */
    Waiver fenceWaiver() {
        return site == Site.LOCAL ? Waiver.NO_FENCE : Waiver.UNFENCED_REQUESTS;
    }
}
