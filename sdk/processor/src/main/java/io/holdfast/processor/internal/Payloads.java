package io.holdfast.processor.internal;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.lang.model.element.Element;
import javax.lang.model.element.ElementKind;
import javax.lang.model.element.ExecutableElement;
import javax.lang.model.element.Modifier;
import javax.lang.model.element.RecordComponentElement;
import javax.lang.model.element.TypeElement;
import javax.lang.model.element.VariableElement;
import javax.lang.model.type.ArrayType;
import javax.lang.model.type.DeclaredType;
import javax.lang.model.type.TypeKind;
import javax.lang.model.type.TypeMirror;
import javax.lang.model.type.WildcardType;
import javax.lang.model.util.ElementFilter;
import javax.lang.model.util.Types;

/** Checks that what travels can be written as JSON and read again, years later: the codes D. */
public final class Payloads {

    private static final Set<String> PLAIN = Set.of("java.lang.String", "java.lang.Character", "java.lang.Boolean",
            "java.lang.Byte", "java.lang.Short", "java.lang.Integer", "java.lang.Long", "java.lang.Float",
            "java.lang.Double", "java.math.BigDecimal", "java.math.BigInteger", "java.util.UUID", "java.util.Currency",
            "java.util.Locale", "java.util.Date", "java.util.OptionalInt", "java.util.OptionalLong",
            "java.util.OptionalDouble", "java.net.URI", "java.sql.Timestamp");
    /** The types that are restored exactly from the key of a JSON object, besides enums. */
    private static final Set<String> KEYS = Set.of("java.lang.String", "java.lang.Short", "java.lang.Integer",
            "java.lang.Long", "java.util.UUID", "java.time.LocalDate");
    private static final String CUSTOM_FORMAT = "tools.jackson.databind.annotation.JsonDeserialize";

    private final Types types;
    private final Report report;
    private final Predicate<Element> isCompiledHere;

    public Payloads(Types types, Report report, Predicate<Element> isCompiledHere) {
        this.types = types;
        this.report = report;
        this.isCompiledHere = isCompiledHere;
    }

    /**
     * A value on its way through a payload.
     *
     * @param place where a mistake is reported
     * @param name the method, a field, or the component of a record
     * @param subject the same as the subject of a sentence about its type
     */
    private record Value(Element place, String name, String subject) {}

    /** Checks what a method takes and returns; void is nothing. */
    void check(Element place, ExecutableElement method, TypeMirror... payloads) {
        Value value = new Value(place, method.getSimpleName().toString(), "the payload of " + method.getSimpleName());
        Set<String> seen = new HashSet<>();
        for (TypeMirror payload : payloads) {
            check(value, payload, seen);
        }
    }

    private void check(Value value, TypeMirror type, Set<String> seen) {
        if (type.getKind() == TypeKind.VOID || type.getKind() == TypeKind.ERROR || type.getKind().isPrimitive()
                || !seen.add(type.toString())) {
            return; // The compiler itself reports a type that is missing.
        }
        if (type instanceof ArrayType array) {
            if (array.getComponentType().getKind() == TypeKind.BYTE) {
                report.at(value.place, Message.D02, value.name);
            } else {
                check(value, array.getComponentType(), seen);
            }
        } else if (type instanceof WildcardType wildcard && wildcard.getExtendsBound() != null) {
            check(value, wildcard.getExtendsBound(), seen);
        } else if (type instanceof DeclaredType declared && declared.asElement() instanceof TypeElement element) {
            checkDeclared(value, declared, element, seen);
        } else {
            report.at(value.place, Message.D01, value.subject, TypeText.of(type));
        }
    }

    private void checkDeclared(Value value, DeclaredType type, TypeElement element, Set<String> seen) {
        String name = element.getQualifiedName().toString();
        if (PLAIN.contains(name) || name.startsWith("java.time.") || element.getKind() == ElementKind.ENUM) {
            return;
        }
        boolean isMap = Inheritance.isA(element, "java.util.Map");
        if (name.startsWith("java.util.")
                && (isMap || Inheritance.isA(element, "java.util.Collection", "java.util.Optional"))) {
            checkContainer(value, type, element, isMap, seen);
        } else if (Annotations.has(element, "jakarta.persistence.Entity", "javax.persistence.Entity")) {
            report.at(value.place, Message.D05, TypeText.of(type));
        } else if (element.getKind() == ElementKind.RECORD) {
            checkRecord(value, type, element, seen);
        } else if (isPlatformType(element) || element.getModifiers().contains(Modifier.ABSTRACT)
                && !hasTypeInfo(element)) {
            report.at(value.place, Message.D01, value.subject, TypeText.of(type));
        } else if (!Annotations.has(element, CUSTOM_FORMAT)) {
            checkFields(value, type, element, seen);
            element.getPermittedSubclasses().forEach(subtype -> check(value, subtype, seen));
        }
    }

    private static boolean isPlatformType(TypeElement type) {
        return type.getQualifiedName().toString().matches("javax?\\..*");
    }

    private static boolean hasTypeInfo(TypeElement type) {
        return Annotations.has(type, "com.fasterxml.jackson.annotation.JsonTypeInfo")
                || Stream.concat(Stream.of(type.getSuperclass()), type.getInterfaces().stream()).anyMatch(
                        parent -> parent instanceof DeclaredType named && hasTypeInfo((TypeElement) named.asElement()));
    }

    /** Checks only types, because Lombok may not have generated the accessors yet. The client verifies each value that it sends. */
    private void checkFields(Value value, DeclaredType type, TypeElement owner, Set<String> seen) {
        for (VariableElement field : ElementFilter.fieldsIn(owner.getEnclosedElements())) {
            if (isSerializedByType(field)) {
                String name = owner.getSimpleName() + "." + field.getSimpleName();
                check(new Value(isCompiledHere.test(owner) ? field : value.place, name, name),
                        types.asMemberOf(type, field), seen);
            }
        }
        if (owner.getSuperclass() instanceof DeclaredType parent && parent.asElement() instanceof TypeElement above
                && !isPlatformType(above)) {
            checkFields(value, type, above, seen);
        }
    }

    private static boolean isSerializedByType(VariableElement field) {
        return !field.getModifiers().contains(Modifier.STATIC) && !field.getModifiers().contains(Modifier.TRANSIENT)
                && !field.getSimpleName().toString().contains("$")
                && !Annotations.has(field, CUSTOM_FORMAT, "com.fasterxml.jackson.annotation.JsonIgnore");
    }

    private void checkContainer(Value value, DeclaredType type, TypeElement element, boolean isMap, Set<String> seen) {
        List<? extends TypeMirror> arguments = type.getTypeArguments();
        if (arguments.isEmpty()) {
            report.at(value.place, Message.D03, value.name, element.getSimpleName(),
                    element.getSimpleName() + (isMap ? "<String, String>" : "<String>"));
        } else if (isMap && !isSupportedKey(arguments.get(0))) {
            report.at(value.place, Message.D04, value.name, TypeText.of(arguments.get(0)));
        } else {
            arguments.forEach(argument -> check(value, argument, seen));
        }
    }

    private static boolean isSupportedKey(TypeMirror key) {
        return key instanceof DeclaredType declared && declared.asElement() instanceof TypeElement element
                && (element.getKind() == ElementKind.ENUM || KEYS.contains(element.getQualifiedName().toString()));
    }

    private void checkRecord(Value value, DeclaredType type, TypeElement element, Set<String> seen) {
        for (RecordComponentElement component : element.getRecordComponents()) {
            String name = element.getSimpleName() + "." + component.getSimpleName();
            Element place = isCompiledHere.test(element) ? field(element, component) : value.place;
            check(new Value(place, name, name), types.asMemberOf(type, component), seen);
        }
    }

    /** The field of a component: javac knows no line for the component itself. */
    private static Element field(TypeElement type, RecordComponentElement component) {
        for (VariableElement field : ElementFilter.fieldsIn(type.getEnclosedElements())) {
            if (field.getSimpleName().equals(component.getSimpleName())) {
                return field;
            }
        }
        return component;
    }
}
