package io.holdfast.spring.internal.analysis;

import io.holdfast.client.internal.payload.PayloadParts;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.springframework.core.ResolvableType;

/**
 * What an operation may do with its arguments: the kinds of objects that it modifies, and the constants that it uses. Class files do not show which instances.
 *
 * @param types those whose fields it assigns, or that it passes to a library that may assign keys, versions or copied properties
 * @param constants the static fields that it may compare its arguments with
 */
public record ArgumentUses(Set<Class<?>> types, boolean modifiesCollections, List<Field> constants) {
    private static final Pattern COLLECTION_CHANGE = Pattern
            .compile("java\\.util\\.\\w*(List|Set|Map|Collections?|Queue|Deque|Iterator)"
                    + "\\.((add|put|remove|retain|compute|replace|poll|offer)\\w*|clear|set|sort|reverse|merge|push|pop)");
    private static final Pattern REFLECTIVE_CHANGE = Pattern
            .compile("copyProperties|populate|set(Field|Property)(Value)?|updateValue");

    public static ArgumentUses of(ReachableCode code, Method operation) {
        try {
            CodeRegion region = code.regionOf(operation);
            Stream<Class<?>> assigned = region.bodies().stream().filter(body -> !body.name().equals("<init>"))
                    .flatMap(body -> body.assigned().stream()).flatMap(member -> code.field(member).stream())
                    .map(Field::getDeclaringClass);
            return new ArgumentUses(
                    Stream.concat(assigned, region.calls().stream().flatMap(ArgumentUses::filledBy))
                            .collect(Collectors.toSet()),
                    region.bodies().stream().flatMap(body -> body.calls().stream())
                            .anyMatch(call -> COLLECTION_CHANGE.matcher(call.owner() + "." + call.name()).matches()),
                    region.fields().flatMap(member -> code.field(member).stream())
                            .filter(field -> Modifier.isStatic(field.getModifiers())).toList());
        } catch (LinkageError | TypeNotPresentException unreadable) {
            return new ArgumentUses(Set.of(Object.class), true, List.of());
        }
    }

    private static Stream<Class<?>> filledBy(ReachableCode.Call call) {
        if (ReachableCode.isLibrary(call.type()) && REFLECTIVE_CHANGE.matcher(call.methodName()).matches()) {
            return Stream.of(Object.class);
        }
        if (!WritingCalls.includes(call)) {
            return Stream.empty();
        }
        Stream<ResolvableType> parameters = Supertypes.of(WritingCalls.receiverOf(call))
                .flatMap(type -> Stream.of(type.getDeclaredMethods()))
                .filter(method -> ClassCode.signature(method).equals(call.signature()))
                .flatMap(method -> IntStream.range(0, method.getParameterCount())
                        .mapToObj(i -> ResolvableType.forMethodParameter(method, i, WritingCalls.receiverOf(call))));
        return parameters.flatMap(type -> Stream.of(type, type.asCollection().getGeneric()))
                .<Class<?>>map(ResolvableType::toClass).filter(ReachableCode::isApplication);
    }

    public boolean mayModify(Object part) {
        if (part instanceof Collection || part instanceof Map) {
            return modifiesCollections
                    && !part.getClass().getName().matches("java\\.util\\..*(Immutable|Unmodifiable|Empty|Singleton).*");
        }
        return types.stream().anyMatch(type -> type.isInstance(part)) && isMutable(part);
    }

    private static boolean isMutable(Object part) {
        return PayloadParts.fieldsOf(part).keySet().stream().anyMatch(field -> !Modifier.isFinal(field.getModifiers()));
    }
}
