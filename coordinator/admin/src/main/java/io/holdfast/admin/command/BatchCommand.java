package io.holdfast.admin.command;

import io.holdfast.admin.notice.Notice;
import io.holdfast.admin.search.CallFilter;
import io.holdfast.api.Mode;
import io.holdfast.api.State;
import io.holdfast.api.TransactionKind;
import io.holdfast.core.Command.OperatorAction;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator.ListQuery;
import io.holdfast.engine.Coordinator.PendingCall;
import io.holdfast.engine.TransactionType;
import io.holdfast.engine.operations.ApiProblem;
import io.holdfast.engine.operations.Bounds;
import io.holdfast.engine.operations.OperatorCommand;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One command for every unfinished transaction that is selected by a filter or by its gid.
 *
 * @param dryRun       whether to return only the matching transactions
 * @param confirmCount for settle and cancel: the number of matches that a dry run returned; null if not given
 * @param cursor       where to continue; empty for the beginning
 */
public record BatchCommand(OperatorCommand command, Selection selection, boolean dryRun, @Nullable Integer confirmCount,
        String cursor) {

    public BatchCommand {
        Bounds.cursor(cursor);
        if (selection instanceof Gids && !cursor.isEmpty()) {
            throw ApiProblem.field("cursor", "given", "only with a filter");
        }
        if (confirmCount != null && !OperatorCommand.isIrreversible(command.action())) {
            throw ApiProblem.field("confirmCount", "given", "only with the action settle or cancel");
        }
        if (command.action() == OperatorAction.CANCEL && selection instanceof Filter && !dryRun
                && confirmCount == null) {
            throw ApiProblem.field("confirmCount", "missing",
                    "the number of matches from a dry run, or gids instead of a filter");
        }
        if (command.action() == OperatorAction.SETTLE && !dryRun && confirmCount == null) {
            throw ApiProblem.field("confirmCount", "missing",
                    "the number of matches from a dry run; required because settle permanently stops all "
                            + "participant calls");
        }
    }

    /** The command of a batch. A dry run needs no reason. */
    public static OperatorCommand commandOf(OperatorAction action, String actor, String reason, boolean dryRun) {
        boolean lacksReason = dryRun && OperatorCommand.isIrreversible(action) && reason.isBlank();
        return new OperatorCommand(action, actor, lacksReason ? "dry run" : reason);
    }

    /** The transactions to which a command applies. */
    public sealed interface Selection permits Gids, Filter {}

    /** Exactly these transactions, such as the result of a dry run. */
    public record Gids(List<String> gids) implements Selection {

        public Gids {
            if (gids.isEmpty() || gids.size() > Bounds.MAX_AT_ONCE) {
                throw ApiProblem.field("gids", "a list of " + gids.size(), "1 to " + Bounds.MAX_AT_ONCE + " gids");
            }
            for (int i = 0; i < gids.size(); i++) {
                Bounds.knownGid("gids[" + i + "]", gids.get(i));
            }
            gids = gids.stream().distinct().toList();
        }
    }

    /**
     * The conditions. Null, 0 and an empty list or text match everything, but at least one condition is needed.
     *
     * @param states   unfinished states
     * @param incident whether it records an incident of Seata's clients
     */
    public record Filter(List<State> states, @Nullable Mode mode, long createdFromWallMillis, long createdToWallMillis,
            @Nullable Boolean needsAttention, @Nullable Boolean paused, CallFilter calls,
            @Nullable TransactionKind kind, @Nullable TransactionType type,
            @Nullable Boolean heldAfterRestore, @Nullable Boolean incident) implements Selection {

        private static final List<State> UNFINISHED = Arrays.stream(State.values()).filter(s -> !s.isFinished())
                .toList();

        public Filter {
            if (!calls.errorContains().isEmpty() && calls.errorContains().isBlank()) {
                throw ApiProblem.field("filter.errorContains", "blank", "a part of an error message");
            }
            Bounds.timeRange("filter.", createdFromWallMillis, createdToWallMillis);
            if (states.isEmpty() && mode == null && kind == null && type == null && createdFromWallMillis == 0
                    && createdToWallMillis == 0
                    && needsAttention == null && paused == null && calls.isEmpty()
                    && heldAfterRestore == null && incident == null) {
                throw ApiProblem.field("filter", "empty", "at least one condition");
            }
            for (State state : states) {
                if (state.isFinished()) {
                    throw ApiProblem.field("filter.states", state.name(), "unfinished states: " + UNFINISHED);
                }
            }
            states = states.isEmpty() ? UNFINISHED : List.copyOf(states);
        }

        ListQuery query(String cursor, int limit) {
            return new ListQuery(states, mode, "", createdFromWallMillis, createdToWallMillis, needsAttention, paused,
                    cursor, limit, false, kind).withType(type);
        }

        /** Checks the conditions that the list of the engine does not support. */
        public boolean matches(Transaction transaction, List<PendingCall> pending) {
            return (heldAfterRestore == null || heldAfterRestore == transaction.isHeld())
                    && (incident == null || incident == transaction.terms().kindTerms().isIncident())
                    && calls.matches(transaction, pending);
        }
    }

    /**
     * The result of a command.
     *
     * @param gids       the matching transactions
     * @param nextCursor where further matches may be; empty at the end
     * @param applied    for how many the command was carried out; 0 in a dry run
     */
    public record Result(boolean dryRun, List<String> gids, String nextCursor, int applied, List<Refusal> refused,
            List<Notice> notices) {}

    /** A transaction for which the command was refused, for example because it has finished meanwhile. */
    public record Refusal(String gid, String code, String message) {}
}
