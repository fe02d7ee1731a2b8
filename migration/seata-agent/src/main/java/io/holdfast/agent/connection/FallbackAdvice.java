package io.holdfast.agent.connection;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Vetoes an AT or XA transaction in which an aspect turns the exception of a Spring bean into a result. */
final class FallbackAdvice {

    /** The call whose exception is passing its aspects. */
    private static final ThreadLocal<@Nullable FallbackAdvice> FAILED = new ThreadLocal<>();

    private final String xid;
    private final Method method;

    private FallbackAdvice(String xid, Method method) {
        this.xid = xid;
        this.method = method;
    }

    static List<Hook> hooks() {
        return Arrays.asList(
                FencedAdvice.hookOnInvocations(call -> () -> noteOutcome(call), "invokeJoinpoint"),
                FencedAdvice.hookOnInvocations(FallbackAdvice::proceed, "proceed"));
    }

    private static void noteOutcome(Call joinPoint) {
        String xid = joinPoint.failure() == null ? null : Seata.xid();
        FAILED.set(xid == null || Participation.current() == Participation.ACTION || HandlerAdvice.follows(joinPoint)
                ? null
                : new FallbackAdvice(xid, methodOf(joinPoint)));
    }

    /** An aspect can call other beans after it has caught the exception. If it repeats the method, the last attempt counts. */
    private static Completion proceed(Call call) {
        FallbackAdvice earlier = FAILED.get();
        FAILED.set(null);
        return () -> {
            FallbackAdvice failed = FAILED.get();
            FAILED.set(earlier == null || earlier.isOf(call) ? null : earlier);
            if (failed == null || !failed.isOf(call)) {
                return;
            }
            if (call.failure() != null) {
                FAILED.set(failed);
            } else if (failed.xid.equals(Seata.xid())) {
                LocalRollbacks.mark(failed.xid, "an aspect has replaced the exception of "
                        + failed.method.getDeclaringClass().getName() + "." + failed.method.getName() + " by a result");
            }
        };
    }

    private boolean isOf(Call invocation) {
        return method.equals(methodOf(invocation));
    }

    private static Method methodOf(Call invocation) {
        return (Method) Members.get(invocation.target(), "getMethod");
    }
}
