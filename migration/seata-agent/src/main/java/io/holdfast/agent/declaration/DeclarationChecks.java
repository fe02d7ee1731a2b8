package io.holdfast.agent.declaration;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import java.util.ArrayList;
import java.util.List;
import net.bytebuddy.matcher.ElementMatchers;
import org.jspecify.annotations.Nullable;

/** The hooks of this package. */
public final class DeclarationChecks {

    private DeclarationChecks() {
    }

    public static List<Hook> hooks() {
        List<Hook> hooks = new ArrayList<>(TransactionScope.hooks());
        hooks.addAll(TransactionHooks.hooks());
        hooks.addAll(ActionCall.hooks());
        hooks.addAll(ContextConversions.hooks());
        hooks.addAll(JacksonContexts.hooks());
        hooks.addAll(GeneratedMethods.hooks());
        hooks.addAll(Fence.hooks());
        hooks.addAll(FenceCleanup.hooks());
        hooks.add(Hook.onSeata("rm.DefaultResourceManager", "registerResource", ActionResource::register));
        hooks.addAll(new InheritedBodies(DeclarationChecks::enterBody).hooks());
        hooks.add(Hook.on(AnnotatedTypes::contains, ElementMatchers.failSafe(Declaration::exists),
                DeclarationChecks::enterBody));
        return hooks;
    }

    /** The check is in the method itself, so it does not depend on why the client's proxy is missing. */
    private static @Nullable Completion enterBody(Call call) {
        Declaration declaration = Declaration.of(call);
        Completion transaction = TransactionalBody.enter(call, declaration);
        Completion action = ActionBody.enter(call, declaration);
        if (transaction == null || action == null) {
            return transaction == null ? action : transaction;
        }
        return () -> {
            action.run();
            transaction.run();
        };
    }
}
