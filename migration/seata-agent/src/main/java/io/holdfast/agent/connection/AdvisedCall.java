package io.holdfast.agent.connection;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import java.lang.reflect.Method;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A call of a Spring bean on its way through the aspects. Vetoes an AT or XA transaction if one of them replaces the exception of the method or of
 * another aspect by a result, or repeats work that has taken effect. Confined to its thread.
 */
final class AdvisedCall {

    private static final ThreadLocal<@Nullable AdvisedCall> CURRENT = new ThreadLocal<>();

    private final Method method;
    private final @Nullable Object bean;
    private boolean hasFailed;
    /** That in which the exception was thrown. An aspect can have suspended it. */
    private @Nullable String failedXid;
    /** The last step that has ended, unless another has begun since. */
    private RetriedWork.@Nullable Attempt ended;
    private Object[] endedArguments = {};

    private AdvisedCall(Method method, @Nullable Object bean) {
        this.method = method;
        this.bean = bean;
    }

    static Hook hook() {
        return FencedAdvice.hookOnInvocations(AdvisedCall::proceed, "proceed");
    }

    /** Each aspect proceeds to the next, often with a clone of the invocation. */
    @SuppressWarnings("ReferenceEquality")
    private static @Nullable Completion proceed(Call step) {
        AdvisedCall outer = CURRENT.get();
        if (outer == null && Seata.xid() == null && !HandlerAdvice.isActive()) {
            return null;
        }
        Method method = (Method) Members.get(step.target(), "getMethod");
        Object bean = Members.call(step.target(), "getThis");
        AdvisedCall call = outer != null && outer.method.equals(method) && outer.bean == bean
                ? outer
                : new AdvisedCall(method, bean);
        Object[] arguments = ((Object[]) Members.get(step.target(), "getArguments")).clone();
        call.beginStep(arguments);
        CURRENT.set(call);
        RetriedWork.Attempt attempt = RetriedWork.beginAttempt();
        return () -> {
            CURRENT.set(outer);
            attempt.end();
            call.ended = attempt;
            call.endedArguments = arguments;
            if (step.failure() != null) {
                call.noteFailure();
            } else if (call.hasFailed) {
                call.noteReplacement();
            }
        };
    }

    /** With other arguments, as for the next chunk, it does not make up for a failure. */
    private void beginStep(Object[] arguments) {
        if (ended != null && (hasFailed || Arrays.equals(arguments, endedArguments))) {
            ended.beforeRepetition();
            hasFailed &= !Arrays.equals(arguments, endedArguments);
        }
        ended = null;
    }

    private void noteFailure() {
        if (!hasFailed) {
            hasFailed = true;
            failedXid = Participation.current() == Participation.ACTION ? null : Seata.xid();
        }
    }

    private void noteReplacement() {
        hasFailed = false;
        if (!HandlerAdvice.noteReplacement(method, bean) && failedXid != null && failedXid.equals(Seata.xid())) {
            LocalRollbacks.mark(failedXid, "an aspect has replaced the exception of "
                    + method.getDeclaringClass().getName() + "." + method.getName() + " by a result");
        }
    }
}
