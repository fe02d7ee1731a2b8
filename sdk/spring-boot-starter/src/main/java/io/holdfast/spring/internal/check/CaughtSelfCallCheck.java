package io.holdfast.spring.internal.check;

import io.holdfast.api.GlobalTransaction;
import io.holdfast.client.Tcc;
import io.holdfast.client.internal.caller.ReturnedValues;
import io.holdfast.spring.internal.analysis.ClassCode;
import io.holdfast.spring.internal.analysis.Handoff;
import io.holdfast.spring.internal.analysis.ReachableCode;
import io.holdfast.spring.internal.analysis.SelfCalls;
import java.lang.reflect.Method;
import java.util.List;
import java.util.regex.Pattern;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Check T11 within a transaction: a {@link GlobalTransaction} method calls another one on {@code this}, and can continue after its failure.
 * Without the proxy nothing notices that failure, so the reservations of the failed method would be confirmed.
 */
public final class CaughtSelfCallCheck {

    /** Functions of coroutines, futures and Reactor that continue after the failure of a lambda. */
    private static final Pattern ABSORBING = Pattern
            .compile("(kotlinx\\.coroutines|java\\.util\\.concurrent|reactor)\\..*"
                    + "#(supervisorScope|SupervisorJob|retry|catch|exceptionally|handle|onError).*");

    private CaughtSelfCallCheck() {
    }

    public static List<String> mistakes(Class<?> type) {
        List<Method> methods = List
                .of(ReflectionUtils.getUniqueDeclaredMethods(type, ReflectionUtils.USER_DECLARED_METHODS));
        List<Method> transactions = methods.stream()
                .filter(method -> AnnotatedElementUtils.hasAnnotation(method, GlobalTransaction.class)).toList();
        if (transactions.isEmpty()) {
            return List.of();
        }
        ClassCode code = new ClassCode(type.getClassLoader());
        return methods.stream()
                .filter(caller -> transactions.contains(caller) || KotlinSelfCallCheck.usesTcc(code, type, caller))
                .flatMap(caller -> transactions.stream()
                        .filter(called -> !called.equals(caller) && survivesFailure(code, type, caller, called))
                        .map(called -> "[holdfast " + KotlinSelfCallCheck.CODE + "] the call to "
                                + KotlinSelfCallCheck.name(called) + " in " + KotlinSelfCallCheck.name(caller)
                                + " bypasses the proxy, so a caught exception would not cancel the transaction. Call"
                                + " it from another bean (" + type.getName() + ")"))
                .toList();
    }

    private static boolean survivesFailure(ClassCode code, Class<?> type, Method caller, Method called) {
        SelfCalls selfCalls = new SelfCalls(code, type);
        List<ClassCode.Body> bodies = selfCalls.bodies(List.of(ClassCode.signature(caller)));
        if (ReturnedValues.mayReturnFailure(called)) {
            return invokes(selfCalls.in(bodies), called);
        }
        boolean absorbs = bodies.stream().flatMap(body -> body.calls().stream())
                .anyMatch(call -> ABSORBING.matcher(call.owner() + "#" + call.name()).matches());
        for (ClassCode.Body body : bodies) {
            List<ClassCode.Member> guarded = selfCalls.among(body.guarded(), body);
            if (invokes(guarded, called)
                    || invokes(selfCalls.from(guarded.stream().map(ClassCode.Member::signature).toList()), called)) {
                return true;
            }
            for (ClassCode.Task task : body.tasks()) {
                // A TCC sees the failure of its own body.
                if (!task.callee().owner().equals(Tcc.class.getName())
                        && (absorbs || body.guarded().contains(task.callee())
                                || catchesFromFunction(code, task.callee()))
                        && !body.obtained().contains(type.getName())
                        && invokes(selfCalls.in(code.closure(type, task)), called)) {
                    return true;
                }
            }
        }
        return false;
    }

    private static boolean catchesFromFunction(ClassCode code, ClassCode.Member helper) {
        Class<?> owner = ReachableCode.isLibrary(helper.owner()) ? null : code.load(helper.owner());
        return owner != null && code.closure(owner, List.of(helper.signature())).stream()
                .flatMap(body -> body.guarded().stream()).anyMatch(call -> Handoff.isFunction(call.owner()));
    }

    private static boolean invokes(List<ClassCode.Member> calls, Method called) {
        return calls.stream().anyMatch(call -> KotlinSelfCallCheck.invokes(call, called));
    }
}
