package io.holdfast.agent.handoff;

import static net.bytebuddy.matcher.ElementMatchers.nameEndsWith;
import static net.bytebuddy.matcher.ElementMatchers.nameStartsWith;
import static net.bytebuddy.matcher.ElementMatchers.named;

import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.JdkHook;
import io.holdfast.agent.hook.Members;
import java.util.stream.Stream;
import net.bytebuddy.description.type.TypeDescription;
import net.bytebuddy.matcher.ElementMatcher;

/** Exempts tasks that a transaction happens to start, and that then do the work of others. */
final class SharedWorkers {

    static final String BEAN_FACTORY = "org.springframework.beans.factory.support.AbstractAutowireCapableBeanFactory";

    private SharedWorkers() {
    }

    static Stream<JdkHook> jdkHooks() {
        // The scheduler of virtual threads must not wait for the locks of a TaskMap.
        return Stream.of(JdkHook.around("java.lang.VirtualThread",
                method -> !method.isStatic() && method.getName().contains("RunContinuation"),
                thread -> ThreadOrigins.current().withhold()));
    }

    static Stream<Hook> hooks() {
        return Stream.of(
                Hook.on(named(BEAN_FACTORY), named("doCreateBean"),
                        call -> (Boolean) Members.get(call.argument(1), "isSingleton")
                                ? ThreadOrigins.current().withhold()::run
                                : null),
                startedBy(nameStartsWith("org.springframework.").and(nameEndsWith("ListenerContainer")), "start"),
                // Netty, Guava, gRPC and Dubbo, which other libraries also relocate.
                startedBy(nameEndsWith(".SingleThreadEventExecutor"), "doStartThread"),
                startedBy(nameEndsWith(".SequentialExecutor").or(nameEndsWith(".SerializingExecutor")), "execute"));
    }

    private static Hook startedBy(ElementMatcher<? super TypeDescription> types, String method) {
        return Hook.on(types, named(method), call -> ThreadOrigins.current().withhold()::run);
    }
}
