package io.holdfast.engine.operations;

import io.holdfast.core.Command;
import io.holdfast.core.Command.OperatorAction;
import java.util.Locale;

/** A validated operator action, with the actor and reason for the audit trail. */
public record OperatorCommand(OperatorAction action, String actor, String reason) {

    private static final String DEFAULT_ACTOR = "api";

    public OperatorCommand {
        Bounds.text("actor", actor, 0, Bounds.MAX_ACTOR_CHARS);
        Bounds.prose("reason", reason, Bounds.MAX_REASON_CHARS);
        if (isIrreversible(action) && reason.isBlank()) {
            throw ApiProblem.field("reason", "missing",
                    "a reason for the audit trail, which " + action.name().toLowerCase(Locale.ROOT) + " requires");
        }
        actor = actor.isBlank() ? DEFAULT_ACTOR : actor;
    }

    /** Whether no other action can undo it. */
    public static boolean isIrreversible(OperatorAction action) {
        return action == OperatorAction.SETTLE || action == OperatorAction.CANCEL;
    }

    public Command.Operate forGid(String gid) {
        return new Command.Operate(gid, action, actor, reason);
    }
}
