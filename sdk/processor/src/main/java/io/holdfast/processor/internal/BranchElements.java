package io.holdfast.processor.internal;

import io.holdfast.api.internal.contract.BranchDeclaration;
import io.holdfast.api.internal.contract.MethodDeclaration;
import io.holdfast.api.internal.contract.ValueType;
import java.util.stream.Collectors;
import javax.lang.model.element.AnnotationMirror;
import javax.lang.model.element.ElementKind;
import javax.lang.model.element.ExecutableElement;
import javax.lang.model.element.Modifier;
import javax.lang.model.element.TypeElement;
import javax.lang.model.type.ArrayType;
import javax.lang.model.type.DeclaredType;
import javax.lang.model.type.TypeMirror;
import javax.lang.model.type.WildcardType;
import javax.lang.model.util.ElementFilter;
import javax.lang.model.util.Elements;

/** Reads a branch declaration from the compiler's model. */
final class BranchElements {

    private BranchElements() {
    }

    static BranchDeclaration<ExecutableElement> read(TypeElement type, AnnotationMirror branch, Elements elements) {
        String[] rejections = Annotations.typeNames(branch, "rejectOn");
        return new BranchDeclaration<>(type.getSimpleName().toString(), type.getKind() == ElementKind.INTERFACE,
                !type.getTypeParameters().isEmpty(), Annotations.member(branch, "value"),
                Annotations.member(branch, "timeout"),
                ElementFilter.methodsIn(elements.getAllMembers(type)).stream()
                        .map(method -> method(method, rejections)).toList());
    }

    private static MethodDeclaration<ExecutableElement> method(ExecutableElement method, String[] rejections) {
        AnnotationMirror tryAnnotation = Annotations.find(method, Annotations.TRY);
        AnnotationMirror actionAnnotation = Annotations.find(method, Annotations.ACTION);
        return new MethodDeclaration<>(method, method.getSimpleName().toString(), Roles.declaredBy(method),
                method.getModifiers().contains(Modifier.ABSTRACT),
                tryAnnotation != null && "true".equals(Annotations.member(tryAnnotation, "xa")),
                actionAnnotation != null && "true".equals(Annotations.member(actionAnnotation, "batch")),
                method.getParameters().stream().map(parameter -> valueType(parameter.asType())).toList(),
                method.getParameters().stream().map(parameter -> parameter.getSimpleName().toString()).toList(),
                valueType(method.getReturnType()),
                method.getThrownTypes().stream()
                        .filter(thrown -> !Inheritance.isA(thrown, "java.lang.RuntimeException", "java.lang.Error"))
                        .filter(thrown -> !Inheritance.isA(thrown, rejections))
                        .map(TypeText::of).toList());
    }

    private static ValueType valueType(TypeMirror type) {
        return new ValueType(qualifiedName(type), TypeText.of(type),
                Inheritance.isLater(type) ? ValueType.Wrapper.ASYNCHRONOUS : ValueType.Wrapper.NONE);
    }

    /** Unlike {@code toString}, this omits type annotations. */
    private static String qualifiedName(TypeMirror type) {
        if (type instanceof ArrayType array) {
            return qualifiedName(array.getComponentType()) + "[]";
        }
        if (type instanceof WildcardType wildcard && wildcard.getExtendsBound() != null) {
            return "? extends " + qualifiedName(wildcard.getExtendsBound());
        }
        if (type instanceof DeclaredType declared && declared.asElement() instanceof TypeElement element) {
            String arguments = declared.getTypeArguments().stream().map(BranchElements::qualifiedName)
                    .collect(Collectors.joining(", "));
            return element.getQualifiedName() + (arguments.isEmpty() ? "" : "<" + arguments + ">");
        }
        return TypeText.of(type);
    }
}
