package io.holdfast.spring.internal.analysis;

import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.TransactionDefinition;

/** Recognizes the constants of strict isolation levels in bytecode, where the compiler has inlined them. */
public final class IsolationConstants {

    private static final String CONSTANTS = "org.springframework.transaction.TransactionDefinition";
    private static final Map<String, Integer> STRICT_LEVELS = Map.of(
            "ISOLATION_REPEATABLE_READ", TransactionDefinition.ISOLATION_REPEATABLE_READ,
            "ISOLATION_SERIALIZABLE", TransactionDefinition.ISOLATION_SERIALIZABLE);

    private IsolationConstants() {
    }

    /** The field that a call has named before the compiler replaced it with its value, if the call sets a strict level. */
    static Optional<ClassCode.Member> inlinedConstant(ClassCode.Member call, int number, @Nullable String text) {
        return !call.name().startsWith("setIsolationLevel")
                || !call.owner().startsWith("org.springframework.transaction.")
                        ? Optional.empty()
                        : STRICT_LEVELS.entrySet().stream()
                                .filter(level -> call.name().endsWith("Name")
                                        ? level.getKey().equals(text)
                                        : level.getValue() == number)
                                .map(level -> new ClassCode.Member(CONSTANTS, level.getKey(), true)).findFirst();
    }

    /** The strict isolation level that a field stands for; empty for any other field. */
    public static Stream<Integer> level(ClassCode.Member field) {
        return field.owner().equals(CONSTANTS)
                ? Stream.ofNullable(STRICT_LEVELS.get(field.signature()))
                : Stream.empty();
    }
}
