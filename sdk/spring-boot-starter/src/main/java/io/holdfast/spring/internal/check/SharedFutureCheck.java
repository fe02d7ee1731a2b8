package io.holdfast.spring.internal.check;

import io.holdfast.spring.internal.analysis.ClassCode;
import io.holdfast.spring.internal.analysis.CodeRegion;
import io.holdfast.spring.internal.analysis.Handoff;
import io.holdfast.spring.internal.analysis.ReachableCode;
import io.holdfast.spring.internal.analysis.ReachableCode.Call;
import io.holdfast.spring.internal.analysis.ReachableCode.Lambdas;
import io.holdfast.spring.internal.analysis.ReservingCalls;
import io.holdfast.spring.internal.analysis.WritingCalls;
import io.holdfast.spring.internal.settings.CheckSwitches;
import io.holdfast.spring.internal.settings.WrongSetupException;
import java.lang.reflect.Method;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Part of check T12. A dependent stage runs on the thread that completes its future, or is submitted by it. If callers share the future, as
 * through a cache, that thread carries the transaction of the first one.
 */
final class SharedFutureCheck {

    private static final Pattern FUTURE = Pattern.compile(
            "\\b(?:java\\.util\\.concurrent\\.(?:CompletableFuture|CompletionStage)|caffeine\\.cache\\.Async(?:Loading)?Cache)\\b");
    private static final Pattern STAGE = Pattern
            .compile("(then|handle|whenComplete|exceptionally|runAfter|a\\w+Either).*");

    private SharedFutureCheck() {
    }

    /** @throws WrongSetupException if a body uses such a future, and reserves in a stage */
    static void verify(ReachableCode code, Method method, CodeRegion body) {
        Optional<String> source = sharedFuture(code, body);
        if (source.isEmpty()) {
            return;
        }
        for (Lambdas lambdas : code.lambdasOf(method)) {
            ClassCode.Member callee = lambdas.task().callee();
            if (body.passes(lambdas.task()) && FUTURE.matcher(callee.owner()).find()
                    && STAGE.matcher(callee.name()).matches() && reserves(code, code.regionOf(lambdas), body)) {
                throw new WrongSetupException("[holdfast " + AwaitedTaskCheck.CODE + "] " + lambdas.path()
                        + " reserves in " + callee.name() + ", and may share a future with other callers through "
                        + source.get() + ". That stage would run in the transaction of the caller that has created the"
                        + " future.",
                        "Call join() on the future before reserving. If the future is not shared, disable the"
                                + " check:\n\n" + CheckSwitches.SETTING + "=" + AwaitedTaskCheck.CODE);
            }
        }
    }

    private static boolean reserves(ReachableCode code, CodeRegion stage, CodeRegion body) {
        return code.callsBranch(stage) || ReservingCalls.firstIn(stage, body).isPresent();
    }

    /** The name of a field that holds futures, or of a method that caches them. */
    private static Optional<String> sharedFuture(ReachableCode code, CodeRegion body) {
        return Stream.concat(
                body.fields().flatMap(member -> code.field(member).stream())
                        .filter(field -> !field.getDeclaringClass().isAnonymousClass()
                                && FUTURE.matcher(field.getGenericType().getTypeName()).find()
                                && !Handoff.isFunction(field.getType().getName()))
                        .map(field -> "the field " + field.getName()),
                body.calls().stream().filter(SharedFutureCheck::cachesFuture).map(WritingCalls::name)).findFirst();
    }

    private static boolean cachesFuture(Call call) {
        return call.signature().matches(".*\\)Ljava/util/concurrent/Complet\\w+;") && WritingCalls.annotations(call)
                .stream().anyMatch(annotation -> annotation.getSimpleName().equals("Cacheable"));
    }
}
