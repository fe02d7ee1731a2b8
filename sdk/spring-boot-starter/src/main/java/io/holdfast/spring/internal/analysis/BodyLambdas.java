package io.holdfast.spring.internal.analysis;

import io.holdfast.api.GlobalTransaction;
import io.holdfast.client.Tcc;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.annotation.AnnotatedElementUtils;

/** Recognizes the lambdas that become the body of a transaction: those of a plan, and of helpers that run one. For one thread. */
public final class BodyLambdas {

    private final ClassCode code;
    private final Map<ClassCode.Member, Boolean> helpers = new HashMap<>();

    public BodyLambdas(@Nullable ClassLoader loader) {
        code = new ClassCode(loader);
    }

    /** Whether a method, or other code of its class that it uses, passes one. */
    public boolean arePassedBy(Class<?> type, Method method) {
        return tasks(type, ClassCode.signature(method)).anyMatch(this::isBody);
    }

    public boolean isBody(ClassCode.Task task) {
        ClassCode.Member callee = task.callee();
        if (ReachableCode.isLibrary(callee.owner())) {
            return callee.owner().equals(Tcc.class.getName()) && callee.name().matches("run|call");
        }
        // A recursive helper finds this entry.
        Boolean known = helpers.putIfAbsent(callee, false);
        if (known == null) {
            known = runsItsLambdaAsBody(callee);
            helpers.put(callee, known);
        }
        return known;
    }

    /** Whether the helper that gets a body begins a read-write transaction for it. Needs Spring's transaction module. */
    public boolean isTransactional(ClassCode.Task task) {
        Class<?> owner = ReachableCode.isLibrary(task.callee().owner()) ? null : code.load(task.callee().owner());
        return owner != null && Stream.of(owner.getMethods())
                .anyMatch(method -> ClassCode.signature(method).equals(task.callee().signature())
                        && TransactionalMethods.isReadWrite(method, owner));
    }

    private boolean runsItsLambdaAsBody(ClassCode.Member helper) {
        Class<?> owner = code.load(helper.owner());
        return owner != null && (Stream.of(owner.getMethods())
                .anyMatch(method -> ClassCode.signature(method).equals(helper.signature())
                        && AnnotatedElementUtils.hasAnnotation(method, GlobalTransaction.class))
                || tasks(owner, helper.signature())
                        .anyMatch(task -> isBody(task) && task.runsParameter(code.closure(owner, task))));
    }

    private Stream<ClassCode.Task> tasks(Class<?> type, String signature) {
        return code.closure(type, List.of(signature)).stream().flatMap(body -> body.tasks().stream());
    }
}
