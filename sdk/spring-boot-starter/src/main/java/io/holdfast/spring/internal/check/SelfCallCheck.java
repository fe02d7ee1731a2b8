package io.holdfast.spring.internal.check;

import io.holdfast.spring.internal.analysis.ClassCode;
import io.holdfast.spring.internal.analysis.SelfCalls;
import io.holdfast.spring.internal.settings.CheckSwitches;
import io.holdfast.spring.internal.settings.ParticipantDefinition;
import io.holdfast.spring.internal.settings.WrongSetupException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.util.ReflectionUtils;

/**
 * Refuses methods of a participant that invoke one of its operations on {@code this}, which bypasses the fence. Operations may invoke each
 * other, because they already run behind it. For one thread.
 */
public final class SelfCallCheck {

    /** These annotations do not cause a call while the application serves requests. */
    private static final Set<String> HARMLESS = Set.of("PostConstruct", "PreDestroy", "Transactional", "Deprecated");

    private final ParticipantDefinition definition;
    private final Class<?> type;
    private final SelfCalls selfCalls;
    private final Map<String, Method> operations = new HashMap<>();

    public SelfCallCheck(ParticipantDefinition definition, Class<?> type) {
        this.definition = definition;
        this.type = type;
        this.selfCalls = new SelfCalls(new ClassCode(type.getClassLoader()), type);
        for (Method operation : definition.operations()) {
            operations.put(ClassCode.signature(operation), operation);
            operations.put(ClassCode.signature(ParticipantDefinition.implementation(operation, type)), operation);
        }
    }

    /** Whether an annotation may make a method a listener, a scheduled task or the like. */
    public static boolean hasRole(Method method) {
        return !Modifier.isStatic(method.getModifiers()) && !method.isSynthetic() && Stream.of(method.getAnnotations())
                .anyMatch(annotation -> !HARMLESS.contains(annotation.annotationType().getSimpleName()));
    }

    /** Checks listeners, scheduled methods and the like at start-up: some of them are not invoked through the proxy. */
    public void verifyAnnotatedMethods() {
        for (Method method : ReflectionUtils.getUniqueDeclaredMethods(type, ReflectionUtils.USER_DECLARED_METHODS)) {
            if (hasRole(method) && !operations.containsKey(ClassCode.signature(method))) {
                verifyCall(method);
            }
        }
    }

    /** @throws WrongSetupException if the method invokes an operation directly */
    public void verifyCall(Method method) {
        if (CheckSwitches.areOff(definition.beans())) {
            return;
        }
        for (ClassCode.Member call : selfCalls.from(List.of(ClassCode.signature(method)))) {
            Method operation = operations.get(call.signature());
            if (operation != null) {
                throw definition.refusal(type, method, "invokes " + operation.getName()
                        + " directly, which bypasses the fence and the global transaction.",
                        "Call it on holdfast.branch(" + definition.contract().getSimpleName() + ".class). To share"
                                + " code without a transaction, move that code to a private method.");
            }
        }
    }
}
