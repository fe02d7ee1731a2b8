package io.holdfast.spring.internal.analysis;

import io.holdfast.client.TransactionContext;
import io.holdfast.spring.internal.analysis.ReachableCode.Call;
import io.holdfast.spring.internal.analysis.ReachableCode.Lambdas;
import java.lang.reflect.Method;
import java.util.List;
import java.util.function.Predicate;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.scheduling.annotation.Async;

/** The parts of a body or operation whose effects may remain after a cancel: blocks of {@code independently}, and tasks that may outlive it. */
public record IndependentCode(ReachableCode code, Method method) {

    /** Whether one of them has an effect, or may have it because its lambda is unknown. */
    public boolean has(Predicate<CodeRegion> effect) {
        return code.lambdasOf(method).stream().filter(lambdas -> isIndependent(lambdas.task().callee()))
                .anyMatch(lambdas -> lambdas.task().isUnknown() || effect.test(code.regionOf(lambdas)))
                || code.from(method).stream().filter(call -> WritingCalls.annotations(call).contains(Async.class))
                        .map(code::regionOf).anyMatch(effect);
    }

    /** The code of a bean without those parts. */
    public static ReachableCode excludedFrom(ConfigurableListableBeanFactory beans, Object bean) {
        return new ReachableCode(beans, bean, IndependentCode::isIndependent,
                call -> call.signature().endsWith(")V") && WritingCalls.annotations(call).contains(Async.class));
    }

    /** Whether one of them is not written at its call, so that any code may belong to it. */
    public boolean isUnknown() {
        return code.lambdasOf(method).stream().map(Lambdas::task)
                .anyMatch(task -> isIndependent(task.callee()) && task.isUnknown());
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

    private static boolean isIndependent(ClassCode.Member callee) {
        return callee.owner().equals(TransactionContext.class.getName())
                ? beginsBlock(callee)
                : callee.name().matches(".*Async|execute|submit|schedule.*")
                        && callee.signature().matches(".*(Runnable|Callable|Supplier).*|.*Async\\(.*");
    }
}
