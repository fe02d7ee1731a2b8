package io.holdfast.spring.internal.settings;

import io.holdfast.api.Action;
import io.holdfast.api.Try;
import io.holdfast.client.internal.ClientRuntime;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.BridgeMethodResolver;
import org.springframework.util.ClassUtils;

/**
 * A participant as the application configures it.
 *
 * @param isFenceNamed whether a property names the fence, which accepts effects that its transaction cannot roll back
 * @param database     that of the fence; null if it has none, or is an XA or custom fence
 */
public record ParticipantDefinition(Class<?> contract, FenceStyle style, String fenceKind, boolean isFenceNamed,
        @Nullable DataSource database, ConfigurableListableBeanFactory beans) {

    public String branch() {
        return ClientRuntime.nameOf(contract);
    }

    /** The methods of the contract that the participant implements. */
    public List<Method> operations() {
        return Stream.of(contract.getMethods()).filter(method -> Modifier.isAbstract(method.getModifiers()))
                .sorted(Comparator.comparing(Method::getName)).toList();
    }

    /** Whether every effect of an operation has to be part of the fence's transaction. */
    public boolean requiresAtomicity() {
        return style == FenceStyle.TRANSACTION && !isFenceNamed;
    }

    /** Whether an operation runs after the decision: Confirm, Cancel or Compensate. */
    public static boolean isPhaseTwo(Method operation) {
        return !operation.isAnnotationPresent(Try.class) && !isAction(operation);
    }

    public static boolean isAction(Method operation) {
        return operation.isAnnotationPresent(Action.class);
    }

    /** The method of a class that implements a method of the contract. */
    public static Method implementation(Method method, Class<?> type) {
        return BridgeMethodResolver.findBridgedMethod(ClassUtils.getMostSpecificMethod(method, type));
    }

    /** The error for a method that cannot work as it is declared. */
    public WrongSetupException refusal(Class<?> type, Method method, String problem, String action) {
        return new WrongSetupException("Branch " + branch() + ": " + ClassUtils.getShortName(type) + "."
                + method.getName() + " " + problem, action);
    }
}
