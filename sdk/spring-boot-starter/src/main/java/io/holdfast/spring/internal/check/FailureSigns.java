package io.holdfast.spring.internal.check;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/** Recognizes the usual ways in which a result reports a failure. Thread-safe. */
final class FailureSigns {

    private static final Pattern FAILURE = Pattern.compile(
            "(?i)fail(ed|ure)?|error|rejected|declined|denied|refused|insufficient\\w*|not_?enough\\w*|sold_?out|(out_?of|no)_?stock");
    private static final Pattern SUCCESS = Pattern.compile("success(ful)?|succeeded|ok|reserved|accepted|approved");
    private static final Pattern STATUS = Pattern
            .compile("((result|ret|return|response|resp|status|err|error)_?)?code|errno|status|state|result|outcome");
    private static final Pattern MESSAGE = Pattern.compile("\\w*(msg|message)");
    /** Codes of other forms may mean anything. */
    private static final Pattern ERROR_CODE = Pattern.compile("(?!0+$|10*$|2\\d\\d$|20+$)-?\\d{1,10}");
    private static final ClassValue<Map<String, Function<Object, @Nullable Object>>> PROPERTIES = new ClassValue<>() {

        @Override
        protected Map<String, Function<Object, @Nullable Object>> computeValue(Class<?> type) {
            Map<String, Function<Object, @Nullable Object>> all = new LinkedHashMap<>();
            Stream.of(type.getFields())
                    .filter(field -> !Modifier.isStatic(field.getModifiers()) && field.trySetAccessible())
                    .forEach(
                            field -> all.put(nameOf(field.getName()), owner -> ReflectionUtils.getField(field, owner)));
            Stream.of(type.getMethods()).filter(method -> isGetter(method) && method.trySetAccessible())
                    .forEach(getter -> all.put(nameOf(getter.getName()),
                            owner -> ReflectionUtils.invokeMethod(getter, owner)));
            all.keySet().removeIf(name -> Stream.of(FAILURE, SUCCESS, STATUS, MESSAGE)
                    .noneMatch(known -> known.matcher(name).matches()));
            return all;
        }
    };

    private FailureSigns() {
    }

    private static boolean isGetter(Method method) {
        return method.getParameterCount() == 0 && !Modifier.isStatic(method.getModifiers())
                && (method.getDeclaringClass().isRecord() || method.getName().matches("(is|get|has)[A-Z].*"));
    }

    private static String nameOf(String member) {
        return member.replaceFirst("^(is|get|has)(?=[A-Z])", "").toLowerCase(Locale.ROOT);
    }

    /** Describes the sign, for an error message. */
    static Optional<String> in(Object result) {
        if (result instanceof Enum<?> || result instanceof String) {
            return Optional.of(textOf(result)).filter(FAILURE.asMatchPredicate());
        }
        if (FAILURE.matcher(result.getClass().getSimpleName()).matches()) {
            return Optional.of(result.getClass().getSimpleName());
        }
        Map<String, Function<Object, @Nullable Object>> properties = PROPERTIES.get(result.getClass());
        boolean isEnvelope = properties.keySet().stream().anyMatch(MESSAGE.asMatchPredicate());
        return properties.entrySet().stream()
                .flatMap(property -> Stream.ofNullable(valueOf(property.getValue(), result))
                        .filter(value -> reportsFailure(property.getKey(), value, isEnvelope))
                        .map(value -> "an object whose " + property.getKey() + " is " + value))
                .findFirst();
    }

    private static @Nullable Object valueOf(Function<Object, @Nullable Object> getter, Object result) {
        try {
            return getter.apply(result);
        } catch (RuntimeException notApplicable) {
            return null;
        }
    }

    /** @param isEnvelope whether the object has a message, so that its code is a status and not an id */
    private static boolean reportsFailure(String name, Object value, boolean isEnvelope) {
        if (value instanceof Boolean flag) {
            return (flag ? FAILURE : SUCCESS).matcher(name).matches();
        }
        return STATUS.matcher(name).matches() && (FAILURE.matcher(textOf(value)).matches()
                || isEnvelope && (name.endsWith("code") || name.equals("errno"))
                        && ERROR_CODE.matcher(textOf(value)).matches());
    }

    private static String textOf(Object value) {
        return value instanceof Enum<?> constant ? constant.name() : value.toString();
    }
}
