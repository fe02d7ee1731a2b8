package io.holdfast.agent.handoff;

import static net.bytebuddy.matcher.ElementMatchers.nameMatches;
import static net.bytebuddy.matcher.ElementMatchers.nameStartsWith;
import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.namedOneOf;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Callbacks;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The callbacks of futures and publishers outside the JDK. They run on the thread that completes them, which can have another xid. */
final class Listeners {

    private static final String GUAVA = "com.google.common.util.concurrent.";
    private static final String SPRING = "org.springframework.util.concurrent.";
    private static final String REACTOR = "reactor.core.publisher.";
    private static final String SHARED_PUBLISHERS = ".*\\.(Sink(One|Empty|Many)\\w*|NextProcessor"
            + "|MonoCache\\w+\\$CoordinatorSubscriber|FluxReplay\\$ReplaySubscriber|FluxPublish\\$PublishSubscriber)";

    private Listeners() {
    }

    static Stream<Hook> hooks() {
        return Stream.of(
                Hook.on(namedOneOf(GUAVA + "AbstractFuture", GUAVA + "ExecutionList"), namedOneOf("addListener", "add"),
                        Listeners::followListener),
                onSpring("addCallback", "ListenableFutureCallback"),
                onSpring("addSuccessCallback", "SuccessCallback"),
                onSpring("addFailureCallback", "FailureCallback"),
                // Their subscribers are unknown, so each counts as unrelated.
                Hook.on(nameStartsWith(REACTOR).and(nameMatches(SHARED_PUBLISHERS)),
                        nameStartsWith("tryEmit").or(namedOneOf("onNext", "onComplete", "onError")),
                        call -> ThreadOrigins.current().enterCreated(null)::run));
    }

    /** Guava recognizes the listener that links two futures by its class. */
    private static @Nullable Completion followListener(Call call) {
        Runnable listener = (Runnable) call.arguments()[0];
        if (listener != null && !listener.getClass().getName().startsWith(GUAVA + "AbstractFuture$")) {
            call.arguments()[0] = new FollowedTask(listener);
        }
        return null;
    }

    private static Hook onSpring(String method, String callbackType) {
        return Hook.on(named(SPRING + "ListenableFutureCallbackRegistry"), named(method), call -> {
            Object callback = call.arguments()[0];
            if (callback != null) {
                Origin origin = ThreadOrigins.current().forNewTask();
                call.arguments()[0] = Callbacks.around(
                        Class.forName(SPRING + callbackType, false, call.type().getClassLoader()), callback,
                        () -> ThreadOrigins.current().enterNested(origin));
            }
            return null;
        });
    }
}
