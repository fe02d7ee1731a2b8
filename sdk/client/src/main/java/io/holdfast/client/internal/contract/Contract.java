package io.holdfast.client.internal.contract;

import io.holdfast.api.Branch;
import io.holdfast.api.Operation;
import io.holdfast.api.Try;
import io.holdfast.api.internal.contract.ContractRules;
import io.holdfast.client.OutcomeListener;
import io.holdfast.client.internal.link.Link;
import io.holdfast.client.internal.payload.Arguments;
import io.holdfast.client.internal.payload.Payloads;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A branch as its interface declares it.
 *
 * @param timeout    the limit of one call
 * @param operations the method of each operation
 * @param batched    the operations whose method takes a list, and serves several calls at once
 * @param rejections the exceptions with which its Try or action rejects a call
 */
public record Contract(Class<?> type, String name, Duration timeout, Map<Operation, Method> operations,
        Set<Operation> batched, Rejections rejections) {

    /** The interfaces that are looked at once. Contracts are few and live as long as the application. */
    private static final ClassValue<Contract> KNOWN = new ClassValue<>() {
        @Override
        protected Contract computeValue(Class<?> type) {
            return read(type);
        }
    };

    /** @throws IllegalArgumentException if the interface is no contract; the message says what to write */
    public static Contract of(Class<?> type) {
        return KNOWN.get(type);
    }

    /**
     * A listener passes its fence as an action does, whatever the outcome is.
     *
     * @throws IllegalArgumentException if the name is not valid for a branch
     */
    public static Contract ofListener(String name) {
        if (!ContractRules.isBranchName(name)) {
            throw new IllegalArgumentException("the name of a listener is \"" + name
                    + "\"; allowed: 1 to 64 characters of a-z 0-9 . -, starting with a letter");
        }
        return new Contract(OutcomeListener.class, name, Link.DEFAULT_CALL_TIMEOUT,
                Map.of(Operation.ACTION, OutcomeListener.class.getMethods()[0]), Set.of(), Rejections.NONE);
    }

    /** Whether an interface is a contract. */
    public static boolean isContract(Class<?> type) {
        return type.isInterface() && type.isAnnotationPresent(Branch.class);
    }

    private static Contract read(Class<?> type) {
        Branch mark = type.getAnnotation(Branch.class);
        if (mark == null) {
            throw new IllegalArgumentException(type.getSimpleName() + " has no @Branch");
        }
        return ReflectedBranch.read(type, mark);
    }

    /** Whether it is a branch of a Saga. */
    public boolean isSaga() {
        return operations.containsKey(Operation.ACTION);
    }

    /** Whether the database holds what Try writes, and ends it after the decision. */
    public boolean isXa() {
        Method tryIt = operations.get(Operation.TRY);
        return tryIt != null && tryIt.getAnnotation(Try.class).xa();
    }

    /** The method that callers call. */
    public Method forward() {
        return method(isSaga() ? Operation.ACTION : Operation.TRY);
    }

    public Method method(Operation operation) {
        return Objects.requireNonNull(operations.get(operation), () -> name + " has no " + operation.wireName());
    }

    /** Whether Try returns something, which its Confirm gets. */
    public boolean returnsHold() {
        return !isSaga() && forward().getReturnType() != void.class;
    }

    /** Whether the action returns something, which the starter of its Saga can ask for. */
    public boolean returnsResult() {
        return isSaga() && forward().getReturnType() != void.class;
    }

    /** @throws IllegalArgumentException if an argument of the Try or action does not survive serialization */
    public Payloads.Snapshot input(@Nullable Object value) {
        return Arguments.snapshot(forward(), value);
    }

    /** @throws IllegalArgumentException if the result of the Try or action does not survive serialization */
    public byte[] result(@Nullable Object value) {
        return Payloads.snapshot(value, forward().getGenericReturnType()).json();
    }

    /** Whether the method of an operation has one list element for each call. The payload of a batch action is a list itself. */
    public boolean takesListOfPayloads(Operation operation) {
        return operation != Operation.ACTION && batched.contains(operation);
    }

    /** @throws IllegalArgumentException if the payload does not fit the parameters */
    public @Nullable Object[] arguments(Operation operation, byte[] payload, Arguments.Reader reader) {
        return takesListOfPayloads(operation)
                ? arguments(operation, List.of(payload))
                : Arguments.read(method(operation),
                        batched.contains(Operation.ACTION) ? Arguments.asList(payload) : payload,
                        reader);
    }

    /** The only argument of a {@link #batched} operation, for several calls. */
    public @Nullable Object[] arguments(Operation operation, List<byte[]> payloads) {
        Method method = method(operation);
        List<@Nullable Object> elements = new ArrayList<>();
        for (byte[] payload : payloads) {
            if (takesListOfPayloads(operation)) {
                elements.add(Arguments.readElement(method, payload));
            } else {
                Object own = Arguments.read(method, Arguments.asList(payload), Arguments.Reader.FIRST)[0];
                elements.addAll((List<?>) Objects.requireNonNull(own, "the payload is null"));
            }
        }
        return new Object[]{elements};
    }

    /** Calls a method, and throws what it throws. */
    public static @Nullable Object invoke(Object participant, Method method, @Nullable Object[] arguments)
            throws Exception {
        try {
            return method.invoke(participant, arguments);
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof Exception thrown) {
                throw thrown;
            }
            throw (Error) Objects.requireNonNull(e.getCause());
        }
    }

    @Override
    public String toString() {
        return "branch " + name;
    }
}
