package io.holdfast.processor.internal;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import javax.lang.model.element.AnnotationMirror;
import javax.lang.model.element.AnnotationValue;
import javax.lang.model.element.Element;
import javax.lang.model.element.ExecutableElement;
import javax.lang.model.element.TypeElement;
import javax.lang.model.type.DeclaredType;
import org.jspecify.annotations.Nullable;

/** Annotations by name. Those of Spring and Jakarta need not be there. */
final class Annotations {

    static final String BRANCH = "io.holdfast.api.Branch";
    static final String TRY = "io.holdfast.api.Try";
    static final String ACTION = "io.holdfast.api.Action";
    static final String GLOBAL_TRANSACTION = "io.holdfast.api.GlobalTransaction";
    static final String ASYNC = "org.springframework.scheduling.annotation.Async";

    private static final String SPRING_TRANSACTIONAL = "org.springframework.transaction.annotation.Transactional";
    private static final String[] OTHER_TRANSACTIONAL = {"jakarta.transaction.Transactional",
            "javax.transaction.Transactional"};

    private Annotations() {
    }

    static String nameOf(AnnotationMirror annotation) {
        return ((TypeElement) annotation.getAnnotationType().asElement()).getQualifiedName().toString();
    }

    /** The first of these annotations that the element has. */
    static @Nullable AnnotationMirror find(Element element, String... names) {
        for (AnnotationMirror annotation : element.getAnnotationMirrors()) {
            if (Arrays.asList(names).contains(nameOf(annotation))) {
                return annotation;
            }
        }
        return null;
    }

    static boolean has(Element element, String... names) {
        return find(element, names) != null;
    }

    /** A member that the source gives, as text; an enum constant by its name. */
    static @Nullable String member(AnnotationMirror annotation, String name) {
        Object value = value(annotation, name);
        return value == null ? null : value.toString();
    }

    /** The qualified names in a member that is an array of classes. */
    static String[] typeNames(AnnotationMirror annotation, String name) {
        List<String> names = new ArrayList<>();
        if (value(annotation, name) instanceof List<?> items) {
            for (Object item : items) {
                if (item instanceof AnnotationValue entry && entry.getValue() instanceof DeclaredType type
                        && type.asElement() instanceof TypeElement element) {
                    names.add(element.getQualifiedName().toString());
                }
            }
        }
        return names.toArray(String[]::new);
    }

    private static @Nullable Object value(AnnotationMirror annotation, String name) {
        for (var member : annotation.getElementValues().entrySet()) {
            ExecutableElement key = member.getKey();
            AnnotationValue value = member.getValue();
            if (key.getSimpleName().contentEquals(name)) {
                return value.getValue();
            }
        }
        return null;
    }

    /** How {@code @Transactional} treats an open transaction, for example {@code REQUIRES_NEW}; null without that annotation. */
    static @Nullable String propagation(Element element) {
        AnnotationMirror spring = find(element, SPRING_TRANSACTIONAL);
        AnnotationMirror other = find(element, OTHER_TRANSACTIONAL);
        String given;
        if (spring != null) {
            given = member(spring, "propagation");
        } else if (other != null) {
            given = member(other, "value");
        } else {
            return null;
        }
        return given == null ? "REQUIRED" : given;
    }

    /** Whether {@code @Transactional} on a method, or else on its class, gives it a database transaction. */
    static boolean isTransactional(ExecutableElement method) {
        String propagation = propagation(declaringTransaction(method));
        return propagation != null && !Set.of("NOT_SUPPORTED", "NEVER", "SUPPORTS").contains(propagation);
    }

    static boolean isReadOnly(ExecutableElement method) {
        AnnotationMirror spring = find(declaringTransaction(method), SPRING_TRANSACTIONAL);
        return spring != null && "true".equals(member(spring, "readOnly"));
    }

    /** Whether a call of this method leaves the caller's transaction. */
    static boolean isIndependent(ExecutableElement method) {
        String propagation = propagation(declaringTransaction(method));
        return "REQUIRES_NEW".equals(propagation) || "NOT_SUPPORTED".equals(propagation);
    }

    /** The element whose {@code @Transactional} applies: the method, its class, or a superclass. */
    private static Element declaringTransaction(ExecutableElement method) {
        Element element = propagation(method) == null ? Objects.requireNonNull(method.getEnclosingElement()) : method;
        while (propagation(element) == null && element instanceof TypeElement type
                && type.getSuperclass() instanceof DeclaredType parent) {
            element = parent.asElement();
        }
        return element;
    }
}
