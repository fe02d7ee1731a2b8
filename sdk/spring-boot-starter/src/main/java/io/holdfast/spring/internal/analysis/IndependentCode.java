package io.holdfast.spring.internal.analysis;

import io.holdfast.client.TransactionContext;
import io.holdfast.spring.internal.analysis.ReachableCode.Call;
import io.holdfast.spring.internal.analysis.ReachableCode.Lambdas;
import java.lang.reflect.Method;
import java.util.List;
import java.util.function.Predicate;
import org.springframework.scheduling.annotation.Async;

/** The parts of a body or operation whose effects may remain after a cancel: blocks of {@code independently}, and tasks that may outlive it. */
public record IndependentCode(ReachableCode code, Method method) {

    /** Whether one of them has an effect, or may have it because its lambda is unknown. */
    public boolean has(Predicate<CodeRegion> effect) {
        return code.lambdasOf(method).stream().filter(IndependentCode::isIndependent)
                .anyMatch(lambdas -> lambdas.task().isUnknown() || effect.test(code.regionOf(lambdas)))
                || code.from(method).stream().filter(call -> WritingCalls.annotations(call).contains(Async.class))
                        .map(code::regionOf).anyMatch(effect);
    }

    /** Whether a block of {@code independently} has an effect, or may have it. */
    public boolean hasInBlock(Predicate<List<Call>> effect) {
        return code.lambdasOf(method).stream()
                .filter(lambdas -> beginsBlock(lambdas.task().callee()))
                .anyMatch(lambdas -> lambdas.task().isUnknown() || effect.test(lambdas.calls().get()));
    }

    public static boolean beginsBlock(ClassCode.Member callee) {
        return callee.owner().equals(TransactionContext.class.getName()) && callee.name().equals("independently");
    }

    /** Whether the code contains a block of {@code independently}. */
    public static boolean hasBlock(List<Call> calls) {
        return calls.stream().anyMatch(
                call -> call.type() == TransactionContext.class && call.methodName().equals("independently"));
    }

    private static boolean isIndependent(Lambdas lambdas) {
        ClassCode.Member callee = lambdas.task().callee();
        return callee.owner().equals(TransactionContext.class.getName())
                ? beginsBlock(callee)
                : callee.name().matches(".*Async|execute|submit|schedule.*")
                        && callee.signature().matches(".*(Runnable|Callable|Supplier).*|.*Async\\(.*");
    }
}
