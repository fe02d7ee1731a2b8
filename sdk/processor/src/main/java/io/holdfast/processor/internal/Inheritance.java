package io.holdfast.processor.internal;

import io.holdfast.api.internal.contract.Role;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import javax.lang.model.element.Element;
import javax.lang.model.element.ExecutableElement;
import javax.lang.model.element.TypeElement;
import javax.lang.model.type.DeclaredType;
import javax.lang.model.type.TypeMirror;
import javax.lang.model.util.ElementFilter;
import javax.lang.model.util.Elements;
import org.jspecify.annotations.Nullable;

/** What a class takes over: types by name, and the contracts that it implements. */
final class Inheritance {

    private Inheritance() {
    }

    /** Whether a type is one of these or below one. It compares names, because a look-up of a missing class costs a search. */
    static boolean isA(@Nullable Element type, String... names) {
        if (!(type instanceof TypeElement declared)) {
            return false;
        }
        for (String name : names) {
            if (declared.getQualifiedName().contentEquals(name)) {
                return true;
            }
        }
        return supertypes(declared).stream().anyMatch(above -> isA(above, names));
    }

    static boolean isA(@Nullable TypeMirror type, String... names) {
        return type instanceof DeclaredType declared && isA(declared.asElement(), names);
    }

    /** A value that will come later: a future or a reactive stream. */
    static boolean isLater(TypeMirror type) {
        return isA(type, "java.util.concurrent.Future", "java.util.concurrent.CompletionStage",
                "java.util.concurrent.Flow.Publisher", "org.reactivestreams.Publisher",
                "io.reactivex.rxjava3.core.SingleSource", "io.reactivex.rxjava3.core.MaybeSource",
                "io.reactivex.rxjava3.core.CompletableSource", "io.reactivex.rxjava3.core.ObservableSource");
    }

    /** The nearest contracts above a class; empty if it is no participant. */
    static Set<TypeElement> contracts(TypeElement type) {
        Set<TypeElement> contracts = new LinkedHashSet<>();
        for (TypeElement above : supertypes(type)) {
            if (Annotations.has(above, Annotations.BRANCH)) {
                contracts.add(above);
            } else {
                contracts.addAll(contracts(above));
            }
        }
        return contracts;
    }

    /** The role that the method of a participant plays; null for its other methods, and for methods of other classes. */
    static @Nullable Role roleOf(ExecutableElement method, Elements elements) {
        if (method.getEnclosingElement() instanceof TypeElement type && type.getKind().isClass()) {
            for (TypeElement contract : contracts(type)) {
                for (ExecutableElement declared : ElementFilter.methodsIn(elements.getAllMembers(contract))) {
                    if (declared.getSimpleName().equals(method.getSimpleName())
                            && elements.overrides(method, declared, type)) {
                        return Roles.declaredBy(declared);
                    }
                }
            }
        }
        return null;
    }

    private static List<TypeElement> supertypes(TypeElement type) {
        List<TypeMirror> above = new ArrayList<>(type.getInterfaces());
        above.add(type.getSuperclass());
        List<TypeElement> elements = new ArrayList<>();
        for (TypeMirror mirror : above) {
            if (mirror instanceof DeclaredType declared && declared.asElement() instanceof TypeElement element) {
                elements.add(element);
            }
        }
        return elements;
    }
}
