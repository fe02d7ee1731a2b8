package io.holdfast.agent.connection;

import static net.bytebuddy.matcher.ElementMatchers.named;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** By default, Spring commits the writes that precede a checked exception, so no local rollback reveals that its method has failed. */
final class CheckedExceptions {

    private CheckedExceptions() {
    }

    static Hook hook() {
        return Hook.on(named("org.springframework.transaction.interceptor.TransactionAspectSupport"),
                named("completeTransactionAfterThrowing"), CheckedExceptions::complete);
    }

    private static @Nullable Completion complete(Call call) {
        Participation mode = Participation.current();
        Object transaction = call.arguments()[0];
        Object failure = call.argument(call.arguments().length - 1);
        if (transaction == null || mode != Participation.AT && mode != Participation.XA
                || failure instanceof RuntimeException || failure instanceof Error) {
            return null;
        }
        Object attribute = Members.call(transaction, "getTransactionAttribute");
        if (attribute != null && (Boolean) Members.get(transaction, "hasTransaction")
                && !(Boolean) Members.get(attribute, "isReadOnly")
                && !(Boolean) Members.get(attribute, "rollbackOn", failure) && !hasRuleFor(attribute, failure)) {
            LocalRollbacks.mark(Seata.xid(), "Spring commits a @Transactional method that has thrown the checked "
                    + failure.getClass().getName() + ", which is not in its noRollbackFor");
        }
        return null;
    }

    private static boolean hasRuleFor(Object attribute, Object failure) {
        // Spring wraps the attribute to give it a name.
        if (Members.has(attribute, "targetAttribute")) {
            return hasRuleFor(Objects.requireNonNull(Members.field(attribute, "targetAttribute")), failure);
        }
        return Members.has(attribute, "getRollbackRules") && ((List<?>) Members.get(attribute, "getRollbackRules"))
                .stream().anyMatch(rule -> (Integer) Members.get(rule, "getDepth", failure) >= 0);
    }
}
