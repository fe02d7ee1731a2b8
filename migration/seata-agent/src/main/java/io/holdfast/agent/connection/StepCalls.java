package io.holdfast.agent.connection;

import io.holdfast.agent.cache.Recent;
import io.holdfast.agent.connection.StateDeclaration.Access;
import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.setting.Waiver;
import java.util.HashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The calls of the Saga fence in one attempt of a state or phase 2, whose keys must match those of the other states. Confined to its thread. */
final class StepCalls {

    /** The xid and the state that have first run each key of a fence in this process. */
    private static final Recent<String> OWNERS = new Recent<>();
    /** The keys whose work has taken effect in this process, by xid and state. */
    private static final Recent<Set<String>> IN_EFFECT = new Recent<>();

    private final @Nullable StateDeclaration state;
    private final Set<String> completed = new HashSet<>();
    private final Set<String> compensated = new HashSet<>();
    /** The calls that have thrown, and have not been repeated with success. */
    private final Set<String> failed = new HashSet<>();
    private @Nullable String xid;
    private int depth;
    /** Whether the last call has been declined. */
    private boolean isDeclined;
    private boolean hasTakenEffect;
    private boolean hasRequiredDecline;

    /** @param state null outside a state */
    StepCalls(@Nullable StateDeclaration state) {
        this.state = state;
    }

    boolean isInFence() {
        return depth > 0;
    }

    /** The fence takes a second call for a retry, and skips it. A real retry follows a failure, or is another attempt of the same state. */
    Completion enter(Call call) {
        boolean runs = call.name().equals("run");
        String key = databaseOf(call.target()) + " " + call.arguments()[0] + " " + call.arguments()[1];
        String identity = call.name() + " " + key;
        xid = RunningState.xid().orElse(null);
        if (completed.contains(identity) || runs && isOfAnotherState(identity)) {
            throw new IllegalStateException(Veto.refuse("the step '" + call.arguments()[1]
                    + "' is passed to the Saga fence twice, which would skip the second call."
                    + " Do all its work in one call of the fence, or give each part and each state a step of its own, and each start a new sagaId"));
        }
        if (runs && state != null && state.compensated != null && state.needsFence()) {
            throw new IllegalStateException(Veto.refuse("the compensation " + state.name
                    + " calls run() of the Saga fence, so it would also follow a step without effect. Call compensate()"));
        }
        depth++;
        return () -> {
            depth--;
            if (call.failure() != null) {
                failed.add(identity);
                return;
            }
            failed.remove(identity);
            completed.add(identity);
            isDeclined = Objects.equals(call.result(), false);
            hasRequiredDecline |= isDeclined && !Waiver.OPTIONAL_UPDATES.lists((String) call.argument(1));
            if (!runs) {
                compensated.add(key);
            } else if (!isDeclined && state != null) {
                hasTakenEffect = true;
                keysInEffect(state.name).add(key);
            }
        };
    }

    /** Each database has a fence table of its own. */
    private static int databaseOf(Object fence) {
        return System.identityHashCode(Members.has(fence, "dataSource") ? Members.field(fence, "dataSource") : fence);
    }

    private boolean isOfAnotherState(String identity) {
        if (state == null) {
            return false;
        }
        String owner = xid + " " + state.name;
        return !OWNERS.add(identity, owner) && !owner.equals(OWNERS.get(identity));
    }

    private Set<String> keysInEffect(String stateName) {
        Set<String> keys = ConcurrentHashMap.newKeySet();
        IN_EFFECT.add(xid + " " + stateName, keys);
        return Optional.ofNullable(IN_EFFECT.get(xid + " " + stateName)).orElse(keys);
    }

    /** For a state that has returned. */
    Optional<String> objectionTo(@Nullable Object result) {
        StateDeclaration declared = Objects.requireNonNull(state);
        if (Objects.equals(result, false) && (declared.access != Access.FINAL_WRITE || declared.compensated != null)) {
            return Optional.empty();
        }
        if (!failed.isEmpty()) {
            return Optional.of("it has caught an exception of the Saga fence. Let that propagate");
        }
        if (hasRequiredDecline && (hasTakenEffect && !isDeclined || result == null || result.equals(true)
                || !result.equals(false) && declared.access != Access.UNCHECKED
                        && !declared.results.canReportDecline(result))) {
            return Optional.of(
                    "the Saga fence has declined its step. Throw, or return false or a string of its own that a Status or Choice names."
                            + " If the step is optional or has a fallback, list it in "
                            + Waiver.OPTIONAL_UPDATES.property());
        }
        if (isDeclined && hasTakenEffect) {
            return Optional.of("its last step is declined, but an earlier one would stay in effect."
                    + " Do all its work in one call of the Saga fence, or return false for a compensation");
        }
        if (completed.isEmpty() && declared.needsFence()) {
            return Optional
                    .of("it has returned without calling the Saga fence, so its result can ignore an earlier attempt."
                            + " Decide within the fence. If it calls a service that has the fence, list it in "
                            + Waiver.NO_FENCE.property());
        }
        if (declared.compensated != null && !compensated.isEmpty()
                && !compensated.containsAll(keysInEffect(declared.compensated))) {
            return Optional.of("it has not passed the sagaId and each step of " + declared.compensated
                    + " to the Saga fence of its database, which has thus not undone that work");
        }
        if (hasTakenEffect) {
            declared.results.noteSuccess(result);
        }
        return Optional.empty();
    }
}
