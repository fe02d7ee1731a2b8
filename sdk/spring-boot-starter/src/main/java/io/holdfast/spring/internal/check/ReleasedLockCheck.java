package io.holdfast.spring.internal.check;

import io.holdfast.client.Workflow;
import io.holdfast.spring.internal.analysis.AdviceChain.Link;
import io.holdfast.spring.internal.analysis.ClassCode;
import io.holdfast.spring.internal.analysis.Handoff;
import io.holdfast.spring.internal.analysis.IndependentCode;
import io.holdfast.spring.internal.analysis.LockingAdvice;
import io.holdfast.spring.internal.analysis.ReachableCode;
import io.holdfast.spring.internal.analysis.ReachableCode.Call;
import io.holdfast.spring.internal.analysis.ReachableCode.Lambdas;
import io.holdfast.spring.internal.analysis.ReachableCode.Locked;
import io.holdfast.spring.internal.analysis.WritingCalls;
import io.holdfast.spring.internal.settings.CheckSwitches;
import io.holdfast.spring.internal.settings.ParticipantDefinition;
import io.holdfast.spring.internal.settings.WrongSetupException;
import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.springframework.aop.Advisor;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.framework.Advised;

/**
 * Check P13 at start-up: an operation reads and writes under a lock outside the database. The fence commits after the method has released
 * it, so the next holder reads the old value.
 */
public final class ReleasedLockCheck {

    public static final String CODE = "P13";

    private ReleasedLockCheck() {
    }

    /** @throws WrongSetupException for the first such lock */
    public static void verify(ParticipantDefinition definition, ReachableCode code, Method operation) {
        if (!CheckSwitches.isOn(definition.beans(), CODE)) {
            return;
        }
        IndependentCode independent = new IndependentCode(code, operation);
        for (Call call : code.from(operation)) {
            if (call.receiver() instanceof Advised proxy && call.method().filter(method -> Stream
                    .of(proxy.getAdvisors())
                    .anyMatch(
                            advisor -> advises(advisor, method, call.type()) && LockingAdvice.includes(advisor, code)))
                    .isPresent()) {
                verify(definition, independent, call.path() + " -> " + call.methodName(), code.regionOf(call).calls());
            }
        }
        if (usesConcurrentMap(code, operation)) {
            code.lambdasOf(operation).stream().filter(lambdas -> locksKey(lambdas.task().callee()))
                    .forEach(lambdas -> verify(definition, independent, lambdas.path(), lambdas.calls().get()));
        }
        for (Locked section : code.criticalSectionsOf(operation)) {
            if (isBulkhead(section, code, operation)) {
                continue;
            }
            verify(definition, independent, section.path(), section.calls());
            if (section.calls().stream().anyMatch(call -> Handoff.isFunction(call.type().getName()))) {
                // A helper such as withLock(key, () -> ...).
                List<Lambdas> all = code.lambdasOf(operation);
                Set<String> helpers = withDelegates(section.method(), all);
                all.stream().filter(lambdas -> helpers.contains(lambdas.task().callee().name()))
                        .forEach(lambdas -> verify(definition, independent, lambdas.path(), lambdas.calls().get()));
            }
        }
    }

    private static boolean usesConcurrentMap(ReachableCode code, Method operation) {
        return code.fieldsOf(operation, Map.class).stream()
                .anyMatch(field -> field.owner() == null || field.value() instanceof ConcurrentMap);
    }

    /** Such a map holds the lock of a key while it computes its value. */
    private static boolean locksKey(ClassCode.Member callee) {
        return callee.owner().matches("java\\.util\\.(Map|concurrent\\..*Map)")
                && callee.name().matches("compute(IfPresent)?");
    }

    /** A semaphore with several permits only limits the load. */
    private static boolean isBulkhead(Locked section, ReachableCode code, Method operation) {
        if (section.calls().stream().noneMatch(call -> call.type() == Semaphore.class)) {
            return false;
        }
        List<ReachableCode.UsedField> fields = code.fieldsOf(operation, Semaphore.class);
        return !fields.isEmpty() && fields.stream()
                .allMatch(field -> field.value() instanceof Semaphore permits && permits.availablePermits() > 1);
    }

    /** The names of a helper and of the methods that pass their own function on to it. */
    private static Set<String> withDelegates(String helper, List<Lambdas> all) {
        Set<String> helpers = new HashSet<>(Set.of(helper));
        for (int known = 0; known < helpers.size();) {
            known = helpers.size();
            all.stream().filter(lambdas -> helpers.contains(lambdas.task().callee().name())
                    && !ReachableCode.isLibrary(lambdas.task().callee().owner())
                    && lambdas.task().runsParameter(lambdas.code())).map(Lambdas::callerName).toList()
                    .forEach(helpers::add);
        }
        return helpers;
    }

    /** @param inside the advice that runs within the transaction of the fence */
    public static void verifyAdvice(ParticipantDefinition definition, Object participant, Method operation,
            List<Link> inside) {
        ReachableCode code = new ReachableCode(definition.beans(), participant);
        if (CheckSwitches.isOn(definition.beans(), CODE)
                && inside.stream().anyMatch(link -> LockingAdvice.includes(link.advisor(), code))) {
            verify(definition, new IndependentCode(code, operation),
                    operation.getName() + ", whose aspect has no @Order that places it before the transaction,",
                    code.from(operation));
        }
    }

    private static boolean advises(Advisor advisor, Method method, Class<?> type) {
        return !(advisor instanceof PointcutAdvisor selective)
                || selective.getPointcut().getMethodMatcher().matches(method, type);
    }

    private static void verify(ParticipantDefinition definition, IndependentCode independent, String path,
            List<Call> calls) {
        // A step commits before it returns.
        if (calls.stream().noneMatch(call -> call.type() == Workflow.class) && readsAndWrites(calls)
                && !(IndependentCode.hasBlock(calls)
                        && independent.hasInBlock(ReleasedLockCheck::readsAndWrites))) {
            throw new WrongSetupException("[holdfast " + CODE + "] Branch " + definition.branch() + ": " + path
                    + " reads and writes under a monitor or lock. It is released before the fence commits, so"
                    + " concurrent calls would overwrite each other.",
                    "Remove the lock, and use select ... for update, @Version or a single conditional update."
                            + " Alternatively, apply a lock aspect with an @Order to the operation itself. If one of"
                            + " these already protects the rows, set:\n\n" + CheckSwitches.SETTING + "=" + CODE);
        }
    }

    private static boolean readsAndWrites(List<Call> calls) {
        return calls.stream().anyMatch(WritingCalls::isAnyQuery)
                && calls.stream().anyMatch(call -> WritingCalls.includes(call) || WritingCalls.changesEntity(call));
    }
}
