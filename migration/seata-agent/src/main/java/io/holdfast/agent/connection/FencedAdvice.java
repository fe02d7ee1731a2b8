package io.holdfast.agent.connection;

import static net.bytebuddy.matcher.ElementMatchers.namedOneOf;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Interceptor;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Spring;
import io.holdfast.agent.protocol.Veto;
import java.lang.reflect.Method;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/** Finds the retries and fallbacks of Spring AOP within one fence, which would commit a repeated or incomplete method. Confined to its thread. */
final class FencedAdvice {

    /** The targets whose advice has received the phase 2 call, which they have not completed. Proxies can nest. */
    private final Set<Object> incomplete = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Set<Method> failedAfterWrite = new HashSet<>();
    /** Matches nothing in a Try, whose body is checked directly. */
    private BiPredicate<@Nullable Object, Method> phaseTwo = (target, method) -> false;
    private int writes;

    static Hook hook() {
        return hookOnInvocations(call -> {
            FencedWork fence = FencedWork.running();
            return fence == null ? null : fence.advice.follow(call);
        }, "proceed", "invokeJoinpoint");
    }

    static Hook hookOnInvocations(Interceptor interceptor, String... methods) {
        return Hook.on(
                namedOneOf("org.springframework.aop.framework.ReflectiveMethodInvocation",
                        "org.springframework.aop.framework.CglibAopProxy$CglibMethodInvocation"),
                namedOneOf(methods), interceptor);
    }

    void expectPhaseTwo(Object bean, String name) {
        phaseTwo = (target, method) -> method.getName().equals(name) && Spring.targetClassOf(bean).isInstance(target);
    }

    void noteWrite() {
        writes++;
    }

    boolean hasHiddenPhaseTwo() {
        return !incomplete.isEmpty();
    }

    private @Nullable Completion follow(Call call) {
        Method method = (Method) Members.get(call.target(), "getMethod");
        Object target = Members.call(call.target(), "getThis");
        boolean isPhaseTwo = phaseTwo.test(target, method);
        if (call.name().equals("proceed")) {
            if (isPhaseTwo) {
                incomplete.add(target);
            }
            return null;
        }
        if (failedAfterWrite.contains(method)) {
            throw new IllegalStateException(Veto.refuse(method.getDeclaringClass().getName() + "." + method.getName()
                    + " is repeated within a fence, which has kept the writes of its failed attempt. Let the exception propagate"));
        }
        int earlierWrites = writes;
        return () -> {
            if (call.failure() == null && isPhaseTwo) {
                incomplete.remove(target);
            } else if (call.failure() != null && writes > earlierWrites) {
                failedAfterWrite.add(method);
            }
        };
    }
}
