package io.holdfast.agent.connection;

import static net.bytebuddy.matcher.ElementMatchers.named;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** Spring commits the writes that precede a checked exception, and before 6.1 a failed future, so no local rollback reveals that the method has failed. */
final class CommittedFailures {

    private static final String ASPECT = "org.springframework.transaction.interceptor.TransactionAspectSupport";

    private CommittedFailures() {
    }

    static List<Hook> hooks() {
        return Arrays.asList(
                Hook.on(named(ASPECT), named("completeTransactionAfterThrowing"), CommittedFailures::complete),
                Hook.on(named(ASPECT), named("invokeWithinTransaction"), call -> () -> checkResult(call)));
    }

    private static void checkResult(Call call) throws InterruptedException {
        if (!(call.result() instanceof Future) || !isInBranch() || !hasFailed((Future<?>) call.result())) {
            return;
        }
        Object attribute = Members.call(Members.get(call.target(), "getTransactionAttributeSource"),
                "getTransactionAttribute", call.argument(0), call.arguments()[1]);
        if (attribute != null && !(Boolean) Members.get(attribute, "isReadOnly")) {
            LocalRollbacks.mark(Seata.xid(), "a @Transactional method has returned a failed future");
        }
    }

    private static boolean hasFailed(Future<?> future) throws InterruptedException {
        try {
            if (future.isDone()) {
                future.get();
            }
            return false;
        } catch (ExecutionException | CancellationException e) {
            return true;
        }
    }

    private static boolean isInBranch() {
        Participation mode = Participation.current();
        return mode == Participation.AT || mode == Participation.XA;
    }

    private static @Nullable Completion complete(Call call) {
        Object transaction = call.arguments()[0];
        Object failure = call.argument(call.arguments().length - 1);
        if (transaction == null || !isInBranch()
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
