package io.holdfast.ingress.grpc;

import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import io.holdfast.api.Decision;
import io.holdfast.api.Mode;
import io.holdfast.api.State;
import io.holdfast.api.TransactionKind;
import io.holdfast.core.Command.OperatorAction;
import io.holdfast.engine.operations.ApiProblem;
import io.holdfast.rpc.v1.Kind;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Pairs the constants of a Java enum with the protobuf values of the same name, such as {@code TCC} with {@code MODE_TCC}. Thread-safe. */
final class ProtoEnum<E extends Enum<E>> {

    static final ProtoEnum<Mode> MODE = new ProtoEnum<>(Mode.class, io.holdfast.rpc.v1.Mode.getDescriptor(), "mode",
            "MODE_TCC, MODE_SAGA");
    static final ProtoEnum<TransactionKind> KIND = new ProtoEnum<>(TransactionKind.class, Kind.getDescriptor(), "kind",
            "KIND_TCC, KIND_SAGA, KIND_XA, KIND_MESSAGE, KIND_WORKFLOW");
    static final ProtoEnum<State> STATE = new ProtoEnum<>(State.class, io.holdfast.rpc.v1.State.getDescriptor(),
            "states", "any state except STATE_UNSPECIFIED");
    static final ProtoEnum<Decision> DECISION = new ProtoEnum<>(Decision.class,
            io.holdfast.rpc.v1.Decision.getDescriptor(), "decision", "DECISION_CONFIRM, DECISION_CANCEL");
    static final ProtoEnum<OperatorAction> ACTION = new ProtoEnum<>(OperatorAction.class,
            io.holdfast.rpc.v1.OperatorAction.getDescriptor(), "action", "retry, pause, resume, settle, cancel");

    private static final int UNSPECIFIED = 0;

    private final Map<E, Integer> numbers;
    private final Map<Integer, E> constants = new HashMap<>();
    private final String field;
    private final String allowed;

    /** @param field and {@code allowed} appear in the error for an unknown value */
    private ProtoEnum(Class<E> type, EnumDescriptor values, String field, String allowed) {
        this.numbers = new EnumMap<>(type);
        this.field = field;
        this.allowed = allowed;
        for (E constant : type.getEnumConstants()) {
            int number = valueOf(values, constant).getNumber();
            numbers.put(constant, number);
            constants.put(number, constant);
        }
    }

    static EnumValueDescriptor valueOf(EnumDescriptor values, Enum<?> constant) {
        String name = values.findValueByNumber(UNSPECIFIED).getName().replace("UNSPECIFIED", constant.name());
        return Objects.requireNonNull(values.findValueByName(name), name);
    }

    int number(@Nullable E constant) {
        return constant == null ? UNSPECIFIED : Objects.requireNonNull(numbers.get(constant));
    }

    E required(int number) {
        E constant = constants.get(number);
        if (constant == null) {
            throw ApiProblem.field(field, "missing or unknown", allowed);
        }
        return constant;
    }

    /** Null if the field is not set. */
    @Nullable
    E optional(int number) {
        return number == UNSPECIFIED ? null : required(number);
    }
}
