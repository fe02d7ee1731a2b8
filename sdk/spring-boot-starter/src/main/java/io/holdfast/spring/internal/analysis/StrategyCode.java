package io.holdfast.spring.internal.analysis;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.stream.Stream;
import org.springframework.core.annotation.AnnotationUtils;

/** Code of objects that are neither beans nor created by an operation: those in enums and static fields, and those that annotations name. */
final class StrategyCode {
    private static final String INITIALIZER = "<clinit>";

    private StrategyCode() {
    }

    /** The lambdas and objects of the static initializers of the enums and static fields that a region uses. */
    static Stream<CodeRegion> ofConstants(CodeRegion region, ReachableCode code, ClassCode classes) {
        Stream<Class<?>> holders = region.fields().flatMap(member -> code.field(member).stream())
                .filter(field -> Modifier.isStatic(field.getModifiers())
                        && !ThreadLocal.class.isAssignableFrom(field.getType()))
                .map(Field::getDeclaringClass);
        Stream<Class<?>> enums = region.calls().stream().<Class<?>>map(ReachableCode.Call::type).filter(Class::isEnum);
        return Stream.concat(holders, enums).filter(ReachableCode::isApplication).distinct()
                .map(type -> code.regionOf(type, signature -> signature.startsWith(INITIALIZER)))
                .flatMap(initializer -> Stream.concat(
                        Stream.of(new CodeRegion(initializer.calls(),
                                initializer.bodies().stream().filter(body -> !body.name().equals(INITIALIZER))
                                        .toList())),
                        initializer.created().flatMap(name -> Stream.<Class<?>>ofNullable(classes.load(name)))
                                .filter(ReachableCode::isApplication)
                                .map(type -> code.regionOf(type, signature -> !signature.startsWith(INITIALIZER)))));
    }

    /** Such as the serializer of a class or of one of its members. */
    static Stream<Class<?>> namedByAnnotationsOf(Class<?> type) {
        return Stream
                .<AnnotatedElement[]>of(new AnnotatedElement[]{type}, type.getDeclaredFields(),
                        type.getDeclaredMethods())
                .flatMap(Stream::of)
                .flatMap(element -> Stream.of(element.getAnnotations()))
                .flatMap(annotation -> AnnotationUtils.getAnnotationAttributes(annotation).values().stream())
                .filter(Class.class::isInstance).<Class<?>>map(value -> (Class<?>) value);
    }
}
