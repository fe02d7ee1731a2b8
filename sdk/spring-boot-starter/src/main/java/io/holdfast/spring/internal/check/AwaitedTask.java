package io.holdfast.spring.internal.check;

import io.holdfast.client.internal.propagation.AwaitedLambdas;
import io.holdfast.client.internal.propagation.AwaitedLambdas.Evidence;
import io.holdfast.client.internal.propagation.MethodName;
import io.holdfast.spring.internal.analysis.ClassCode;
import io.holdfast.spring.internal.analysis.CodeRegion;
import io.holdfast.spring.internal.analysis.Handoff;
import io.holdfast.spring.internal.analysis.IndependentCode;
import io.holdfast.spring.internal.analysis.ReachableCode;
import io.holdfast.spring.internal.analysis.ReachableCode.Call;
import io.holdfast.spring.internal.analysis.ReachableCode.Lambdas;
import io.holdfast.spring.internal.propagation.JoinedTasks;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Code that runs on another thread than an operation or body, which waits for it.
 */
record AwaitedTask(Lambdas lambdas, Handoff handoff, CodeRegion region) {

    private static final Set<String> SHARED_DISPATCHERS = Set.of("getIO", "getDefault", "getUnconfined");

    AwaitedTask(ReachableCode code, Lambdas lambdas, Handoff handoff) {
        this(lambdas, handoff, code.regionOf(lambdas));
    }

    /** The methods that lead to the handoff, for messages. */
    String path() {
        return lambdas.path();
    }

    List<Call> calls() {
        return region.calls();
    }

    /** Whether a helper or an executor may pass it to {@code propagating}. Otherwise it is written where its thread takes it. */
    boolean mayBeWrapped() {
        ClassCode.Task task = lambdas.task();
        return task.handoff() != Handoff.THREAD && !usesCommonPool(task);
    }

    static List<AwaitedTask> of(ReachableCode code, Method operation) {
        List<Lambdas> all = code.lambdasOf(operation);
        return withoutUnknownBlocks(among(all, code, operation, false), all);
    }

    /** The response of an asynchronous handler may wait for any of its tasks. Omits those that may carry the transaction. */
    static List<AwaitedTask> ofResponse(ReachableCode code, Method handler) {
        List<Lambdas> all = code.lambdasOf(handler);
        return withoutUnknownBlocks(among(all, code, handler, true), all).stream()
                .filter(task -> task.handoff() == Handoff.THREAD || !mayCarry(task.lambdas().task(), code, handler))
                .toList();
    }

    /** @param method the body, or the one that passes it as a lambda */
    static List<AwaitedTask> ofBody(ReachableCode code, Method method, CodeRegion body) {
        List<Lambdas> all = code.lambdasOf(method).stream().filter(lambdas -> body.passes(lambdas.task())).toList();
        List<AwaitedTask> tasks = new ArrayList<>(among(all, code, method, false));
        // At run time nothing relates the operators of a flow to their transaction.
        if (body.calls().stream().anyMatch(call -> call.methodName().equals("flowOn"))
                || code.fieldsOf(method, Object.class).stream().anyMatch(DispatcherFields::carriesNothing)) {
            all.stream().filter(lambdas -> lambdas.task().callee().name().startsWith("runBlocking")).forEach(
                    lambdas -> tasks.add(new AwaitedTask(code, lambdas, Handoff.COROUTINE)));
        }
        return withoutUnknownBlocks(tasks, all);
    }

    private static List<AwaitedTask> among(List<Lambdas> all, ReachableCode code, Method method,
            boolean areAllAwaited) {
        Map<String, Handoff> helpers = helpers(all);
        List<AwaitedTask> tasks = new ArrayList<>();
        for (Lambdas lambdas : all) {
            Handoff handoff = handoff(lambdas, helpers);
            if (handoff == null) {
                continue;
            }
            boolean isAwaitedAtOnce = !handoff.isAsynchronous() || waitsInHelper(lambdas, all);
            if (areAllAwaited || isAwaitedAtOnce || Handoff.waits(lambdas.context())
                    || code.futuresOf(method).isAwaited(lambdas.entry())) {
                CodeRegion own = code.regionOf(lambdas);
                CodeRegion region = handoff.isAsynchronous()
                        ? code.withTasks(own, taskClasses(lambdas, own, code, method))
                        : own;
                boolean isTraceable = region.bodies().size() == own.bodies().size()
                        && (isAwaitedAtOnce || isTraceable(lambdas));
                boolean isUntraced = handoff == Handoff.TASK && !isTraceable && !mayCarry(lambdas.task(), code, method);
                tasks.add(new AwaitedTask(lambdas, isUntraced ? Handoff.UNTRACED_TASK : handoff, region));
            }
        }
        return tasks;
    }

    /** An argument that is not a lambda may have been created anywhere in the operation, or be held in a field. */
    private static Stream<String> taskClasses(Lambdas lambdas, CodeRegion own, ReachableCode code, Method method) {
        return lambdas.task().entry().calls().isEmpty()
                ? Stream.concat(code.regionOf(method).created(), code.heldTasksOf(method))
                : own.created();
    }

    /** At run time, a task is traced only if it is a lambda whose enclosing method is still running when the body waits. */
    private static boolean isTraceable(Lambdas lambdas) {
        return lambdas.task().handoff() != null && !lambdas.task().entry().calls().isEmpty()
                && enclosingMethodWaits(lambdas);
    }

    private static boolean enclosingMethodWaits(Lambdas lambdas) {
        Set<String> reached = new HashSet<>(Set.of(enclosing(lambdas.callerName())));
        List<ClassCode.Body> code = List.of();
        for (int known = 0; known < reached.size();) {
            known = reached.size();
            code = lambdas.context().stream().filter(body -> reached.contains(enclosing(body.name()))).toList();
            code.forEach(body -> body.calls().forEach(call -> reached.add(enclosing(call.name()))));
        }
        return Handoff.waits(code);
    }

    /** Kotlin names a lambda {@code order$lambda$0}. */
    private static String enclosing(String method) {
        return MethodName.enclosing(method).replaceFirst("\\$lambda.*", "");
    }

    boolean isOnCommonPool() {
        return handoff == Handoff.PARALLEL_STREAM || usesCommonPool(lambdas.task());
    }

    /** Tells the detection at run time that the enclosing method waits for it. */
    void announce(ReachableCode code, Method method) {
        if (isOnCommonPool() || !mayCarry(lambdas.task(), code, method)) {
            lambdas.task().entry().calls()
                    .forEach(lambda -> AwaitedLambdas.add(new MethodName(lambda.owner(), lambda.name()),
                            isOnCommonPool() ? Evidence.AWAITED_ON_COMMON_POOL : Evidence.AWAITED));
        }
    }

    private static boolean mayCarry(ClassCode.Task task, ReachableCode code, Method method) {
        return !usesCommonPool(task) && code.fieldsOf(method, Executor.class).stream()
                .anyMatch(field -> JoinedTasks.mayCarry(field.value()));
    }

    private static boolean usesCommonPool(ClassCode.Task task) {
        return task.callee().owner().equals(CompletableFuture.class.getName())
                && !task.callee().signature().contains("/Executor;");
    }

    /** A block of {@code independently} that is not written at its call may contain any effect of its task. */
    private static List<AwaitedTask> withoutUnknownBlocks(List<AwaitedTask> tasks, List<Lambdas> all) {
        return all.stream().map(Lambdas::task)
                .anyMatch(task -> IndependentCode.beginsBlock(task.callee()) && task.isUnknown())
                        ? tasks.stream().filter(task -> !IndependentCode.hasBlock(task.calls())).toList()
                        : tasks;
    }

    /** By name, the methods of the application that give a function from their parameters to another thread. */
    private static Map<String, Handoff> helpers(List<Lambdas> all) {
        Map<String, Handoff> helpers = new HashMap<>();
        for (int known = -1; known < helpers.size();) {
            known = helpers.size();
            for (Lambdas lambdas : all) {
                Handoff handoff = handoff(lambdas, helpers);
                if (handoff != null && lambdas.task().runsParameter(lambdas.code())) {
                    helpers.putIfAbsent(withoutSuffix(lambdas.callerName()), handoff);
                }
            }
        }
        return helpers;
    }

    private static @Nullable Handoff handoff(Lambdas lambdas, Map<String, Handoff> helpers) {
        ClassCode.Task task = lambdas.task();
        if (task.handoff() == null && changesDispatcherInside(lambdas)) {
            return Handoff.COROUTINE;
        }
        return task.handoff() != null || ReachableCode.isLibrary(task.callee().owner())
                ? task.handoff()
                : helpers.get(withoutSuffix(task.callee().name()));
    }

    /** Kotlin adds methods such as {@code name$default}. */
    private static String withoutSuffix(String method) {
        return method.replaceFirst("^access\\$", "").replaceFirst("\\$(default|suspendImpl)$", "");
    }

    /** Class files do not tell which part of a coroutine a dispatcher applies to, as that of {@code flowOn} or of another scope. */
    private static boolean changesDispatcherInside(Lambdas lambdas) {
        return lambdas.task().callee().name().startsWith("runBlocking") && lambdas.calls().get().stream()
                .anyMatch(call -> call.type().getName().equals("kotlinx.coroutines.Dispatchers")
                        && SHARED_DISPATCHERS.contains(call.methodName()));
    }

    private static boolean waitsInHelper(Lambdas lambdas, List<Lambdas> all) {
        return all.stream()
                .anyMatch(inner -> inner.callerName().equals(lambdas.task().callee().name())
                        && enclosingMethodWaits(inner));
    }
}
