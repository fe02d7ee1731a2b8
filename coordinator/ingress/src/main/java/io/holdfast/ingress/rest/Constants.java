package io.holdfast.ingress.rest;

import io.holdfast.admin.json.ApiJson;
import io.holdfast.engine.operations.ApiProblem;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads the constants of enumerations. */
final class Constants {

    private Constants() {
    }

    /** Ignores case, because some generated clients send the name of their own constant. */
    static <E extends Enum<E>> E parse(String field, String text, Class<E> type) {
        for (E constant : type.getEnumConstants()) {
            if (text.equalsIgnoreCase(constant.name())) {
                return constant;
            }
        }
        throw ApiProblem.field(field, ApiProblem.shown(text),
                Stream.of(type.getEnumConstants()).map(ApiJson::name).collect(Collectors.joining(", ")));
    }
}
