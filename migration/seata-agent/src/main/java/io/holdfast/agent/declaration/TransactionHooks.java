package io.holdfast.agent.declaration;

import static net.bytebuddy.matcher.ElementMatchers.namedOneOf;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Callbacks;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.protocol.ProtocolHooks;
import io.holdfast.agent.protocol.Veto;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Ties each {@code TransactionHook} to its transaction. The client keeps hooks per thread, runs them for whichever transaction ends next,
 * and only logs their failures.
 */
final class TransactionHooks {
    private static final String MANAGER = "tm.api.transaction.TransactionHookManager";

    private TransactionHooks() {
    }

    static List<Hook> hooks() {
        return Arrays.asList(
                replace(MANAGER, "registerHook", call -> register(call.argument(0))),
                replace(MANAGER, "getHooks",
                        call -> call.returnInstead(new ArrayList<>(registered().orElse(Collections.emptyList())))),
                replace(MANAGER, "clear", call -> registered().ifPresent(List::clear)),
                Hook.onSeata(TransactionScope.TEMPLATE, namedOneOf("triggerAfterCommit", "triggerAfterRollback"),
                        call -> {
                            TransactionScope.current().hasAnnouncedOutcome = true;
                            return null;
                        }),
                Hook.onSeata(TransactionScope.TEMPLATE, "commitTransaction", call -> () -> afterCommitAttempt(call)),
                // The hooks end with their scope. Older clients would also clear them after a participant.
                replace(TransactionScope.TEMPLATE, "cleanUp", call -> {
                }),
                replace(TransactionScope.TEMPLATE, "getCurrentHooks", call -> {
                    TransactionScope scope = TransactionScope.current();
                    scope.areHooksRunning = !scope.hooks.isEmpty();
                    call.returnInstead(scope.hooks.stream().map(hook -> observed(hook, scope.launchedXid()))
                            .collect(Collectors.toList()));
                }));
    }

    private static Hook replace(String className, String method, Consumer<Call> replacement) {
        return Hook.onSeata(className, method, call -> {
            call.returnInstead(null);
            replacement.accept(call);
            return null;
        });
    }

    /** If its commit throws, as after a veto, the client runs the hooks of neither outcome. */
    private static void afterCommitAttempt(Call commit) {
        TransactionScope scope = TransactionScope.current();
        if (commit.failure() == null || scope.hooks.isEmpty() || scope.hasAnnouncedOutcome) {
            return;
        }
        if (ProtocolHooks.findRollbackStatus(scope.launchedXid()).isPresent()) {
            Members.call(commit.target(), "triggerAfterRollback");
        } else {
            Veto.raiseIncident(scope.launchedXid(),
                    "its commit has an unknown outcome, so a TransactionHook has run neither afterCommit nor afterRollback");
        }
    }

    private static Optional<List<Object>> registered() {
        return Optional.ofNullable(TransactionScope.launcherOf(Seata.xid())).map(scope -> scope.hooks);
    }

    private static void register(Object hook) {
        TransactionScope scope = TransactionScope.launcherOf(Seata.xid());
        if (scope == null || scope.areHooksRunning) {
            throw new IllegalStateException(
                    Veto.refuse("this TransactionHook would run for another transaction, or never."
                            + " Register it during the @GlobalTransactional method that begins its transaction, on that thread"));
        }
        scope.hooks.add(hook);
    }

    private static Object observed(Object hook, String xid) {
        return Callbacks.observe(Seata.type("tm.api.transaction.TransactionHook"), hook, (method, failure) -> {
            String reason = hook.getClass().getName() + "." + method.getName() + " has thrown "
                    + failure.getClass().getName()
                    + ", which the client only logs. Catch the exception in the hook if its work is optional";
            if (method.getName().equals("beforeCommit")) {
                Veto.cast(xid, reason);
            } else {
                Veto.raiseIncident(xid, reason);
            }
        });
    }
}
