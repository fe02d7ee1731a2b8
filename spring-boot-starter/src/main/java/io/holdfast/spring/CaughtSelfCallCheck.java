package io.holdfast.spring;

import io.holdfast.api.GlobalTransaction;
import io.holdfast.client.ReturnedValues;
import java.lang.reflect.Method;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Check T11 within a transaction: a {@link GlobalTransaction} method calls another one on {@code this}, and can continue after its failure.
 * Without the proxy nothing notices that failure, so the reservations of the failed method would be confirmed.
 */
final class CaughtSelfCallCheck {

    private CaughtSelfCallCheck() {
    }

    static List<String> mistakes(Class<?> type) {
        List<Method> transactions = Stream
                .of(ReflectionUtils.getUniqueDeclaredMethods(type, ReflectionUtils.USER_DECLARED_METHODS))
                .filter(method -> AnnotatedElementUtils.hasAnnotation(method, GlobalTransaction.class)).toList();
        if (transactions.size() < 2) {
            return List.of();
        }
        ClassCode code = new ClassCode(type.getClassLoader());
        return transactions.stream().flatMap(caller -> transactions.stream()
                .filter(called -> !called.equals(caller) && survivesFailure(code, type, caller, called))
                .map(called -> "[holdfast " + KotlinSelfCallCheck.CODE + "] the call of " + called.getName() + " in "
                        + caller.getName() + " bypasses the proxy, so a failure that is caught would not cancel the"
                        + " transaction. Call it from another bean (" + type.getName() + ")"))
                .toList();
    }

    private static boolean survivesFailure(ClassCode code, Class<?> type, Method caller, Method called) {
        return code.closure(type, List.of(ClassCode.signature(caller))).stream()
                .flatMap(body -> (ReturnedValues.mayReturnFailure(called) ? body.calls() : body.guarded()).stream()
                        .filter(call -> code.isOwn(call, type) && !body.obtained().contains(call.owner())))
                .anyMatch(call -> KotlinSelfCallCheck.invokes(call, called));
    }
}
