package io.holdfast.spring.internal.analysis;

import io.holdfast.spring.internal.analysis.ReachableCode.Call;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.beans.BeanUtils;
import org.springframework.util.ReflectionUtils;

/** The fields that an operation may read. If it gives an object to code that cannot be analyzed, that is every field. */
public final class PossibleReads {

    /** These take an {@code Object} without reading its properties. */
    private static final Pattern TRANSPARENT = Pattern.compile(
            "(java\\.(?!lang\\.reflect|io\\.Object)|kotlin\\.|org\\.slf4j\\.|jakarta\\.persistence\\.|org\\.springframework\\.util\\.).*");
    private static final Pattern TAKES_OBJECT = Pattern
            .compile("(?<!\\[)Ljava/(?:lang/Object|util/(?:Collection|List|Map));.*\\)");

    private PossibleReads() {
    }

    public static Predicate<Field> of(ReachableCode code, Method operation) {
        try {
            List<Call> ofProxies = code.from(operation).stream()
                    .filter(call -> call.receiver() instanceof Proxy && takesObject(call)).toList();
            if (ofProxies.stream().anyMatch(PossibleReads::isOpaque) || code.regionOf(operation).bodies().stream()
                    .flatMap(body -> body.calls().stream()).anyMatch(PossibleReads::mayReflect)) {
                return field -> true;
            }
            Set<Field> used = UsedFields.of(code, operation, List.of()).ofOperation();
            Set<String> names = ofProxies.stream().filter(WritingCalls::isMapper)
                    .flatMap(call -> MapperStatements.propertiesOf(call)).collect(Collectors.toSet());
            return field -> used.contains(field) || names.contains(field.getName())
                    || !names.isEmpty() && hasComputedProperty(field.getDeclaringClass(), names);
        } catch (LinkageError | TypeNotPresentException reportedByCollaboratorCheck) {
            return field -> true;
        }
    }

    private static boolean hasComputedProperty(Class<?> type, Set<String> names) {
        return Stream.of(BeanUtils.getPropertyDescriptors(type))
                .anyMatch(property -> (names.contains(property.getName())
                        && ReflectionUtils.findField(type, property.getName()) == null)
                        || property.getReadMethod() != null && names.contains(property.getReadMethod().getName()));
    }

    private static boolean takesObject(Call call) {
        return call.method().stream().flatMap(method -> Stream.of(method.getParameterTypes()))
                .anyMatch(type -> !BeanUtils.isSimpleValueType(type));
    }

    /** The inherited methods of a repository take only ids and entities. */
    private static boolean isOpaque(Call ofProxy) {
        return WritingCalls.isMapper(ofProxy)
                ? MapperStatements.isComputed(ofProxy)
                : ofProxy.method().filter(method -> !ReachableCode.isLibrary(method.getDeclaringClass())).isPresent();
    }

    private static boolean mayReflect(ClassCode.Member call) {
        return ReachableCode.isLibrary(call.owner()) && !TRANSPARENT.matcher(call.owner()).matches()
                && TAKES_OBJECT.matcher(call.signature()).find();
    }
}
