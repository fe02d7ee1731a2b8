package io.holdfast.processor.internal;

import java.util.Locale;
import java.util.stream.Collectors;
import javax.lang.model.element.Element;
import javax.lang.model.element.TypeElement;
import javax.lang.model.type.ArrayType;
import javax.lang.model.type.DeclaredType;
import javax.lang.model.type.TypeKind;
import javax.lang.model.type.TypeMirror;

/** Types as a developer writes them: without packages and annotations. */
final class TypeText {

    private TypeText() {
    }

    static String of(TypeMirror type) {
        if (type instanceof ArrayType array) {
            return of(array.getComponentType()) + "[]";
        }
        if (type.getKind() == TypeKind.DECLARED && type instanceof DeclaredType declared) {
            String arguments = declared.getTypeArguments().stream().map(TypeText::of).collect(Collectors.joining(", "));
            return of(declared.asElement()) + (arguments.isEmpty() ? "" : "<" + arguments + ">");
        }
        return type.getKind().isPrimitive() ? type.getKind().name().toLowerCase(Locale.ROOT) : type.toString();
    }

    /** The name of a type with those of the types around it. */
    static String of(Element type) {
        Element around = type.getEnclosingElement();
        return (around instanceof TypeElement ? of(around) + "." : "") + type.getSimpleName();
    }
}
