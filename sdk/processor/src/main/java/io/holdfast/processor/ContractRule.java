package io.holdfast.processor;

import io.holdfast.api.internal.Durations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import javax.lang.model.element.AnnotationMirror;
import javax.lang.model.element.Element;
import javax.lang.model.element.ElementKind;
import javax.lang.model.element.ExecutableElement;
import javax.lang.model.element.Modifier;
import javax.lang.model.element.TypeElement;
import javax.lang.model.element.VariableElement;
import javax.lang.model.type.DeclaredType;
import javax.lang.model.type.TypeKind;
import javax.lang.model.type.TypeMirror;
import javax.lang.model.util.ElementFilter;
import javax.lang.model.util.Elements;
import javax.lang.model.util.Types;
import org.jspecify.annotations.Nullable;

/** Checks interfaces with {@code @Branch}: the codes C, and by {@link Payloads} the codes D. */
final class ContractRule implements TypeRule {

    private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9.-]{0,63}");
    /** The longest call that the coordinator accepts. */
    private static final Duration MAX_TIMEOUT = Duration.ofHours(1);

    private final Elements elements;
    private final Types types;
    private final Payloads payloads;
    private final Report report;
    /** The contracts of this compilation by the names of their branches. */
    private final Map<String, TypeElement> branches = new HashMap<>();

    ContractRule(Elements elements, Types types, Payloads payloads, Report report) {
        this.elements = elements;
        this.types = types;
        this.payloads = payloads;
        this.report = report;
    }

    @Override
    public void check(TypeElement type) {
        AnnotationMirror branch = Annotations.find(type, Annotations.BRANCH);
        if (branch == null) {
            checkStrayMarks(type);
        } else if (type.getKind() == ElementKind.INTERFACE) {
            checkName(type, branch);
            checkMethods(type);
        } else {
            report.at(type, Message.C01, type.getSimpleName());
        }
    }

    private void checkStrayMarks(TypeElement type) {
        for (ExecutableElement method : ElementFilter.methodsIn(type.getEnclosedElements())) {
            Role role = Role.of(method);
            if (role != null && !isCopiedByKotlin(type, method, role)) {
                report.at(method, Message.C20, type.getSimpleName(), method.getSimpleName(), role.mark());
            }
        }
    }

    /** Kotlin repeats the marks of an interface on the methods that it generates for delegation and default bodies. */
    private static boolean isCopiedByKotlin(TypeElement type, ExecutableElement method, Role role) {
        return Annotations.has(type, "kotlin.Metadata") && type.getInterfaces().stream()
                .flatMap(contract -> ElementFilter
                        .methodsIn(((DeclaredType) contract).asElement().getEnclosedElements()).stream())
                .anyMatch(declared -> declared.getSimpleName().contentEquals(method.getSimpleName())
                        && Role.of(declared) == role);
    }

    private void checkName(TypeElement type, AnnotationMirror branch) {
        if (!type.getTypeParameters().isEmpty()) {
            report.at(type, Message.C15, type.getSimpleName());
        }
        String name = Annotations.member(branch, "value");
        if (name != null) {
            TypeElement twin = branches.putIfAbsent(name, type);
            if (!NAME.matcher(name).matches()) {
                report.at(type, Message.C16, name);
            } else if (twin != null) {
                boolean sameName = twin.getSimpleName().equals(type.getSimpleName());
                report.at(type, Message.C17, name, sameName ? twin.getQualifiedName() : twin.getSimpleName());
            }
        }
        String timeout = Annotations.member(branch, "timeout");
        if (timeout != null) {
            try {
                Durations.parse("timeout", timeout, MAX_TIMEOUT);
            } catch (IllegalArgumentException e) {
                report.at(type, Message.C18, String.valueOf(e.getMessage()));
            }
        }
    }

    private void checkMethods(TypeElement type) {
        Map<Role, ExecutableElement> marked = new EnumMap<>(Role.class);
        List<ExecutableElement> others = new ArrayList<>();
        for (ExecutableElement method : ElementFilter.methodsIn(elements.getAllMembers(type))) {
            Role role = Role.of(method);
            if (role != null && marked.putIfAbsent(role, method) != null) {
                report.at(type, Message.C03, type.getSimpleName(), role.mark());
                return;
            }
            if (role == null && method.getModifiers().contains(Modifier.ABSTRACT)) {
                others.add(method);
            }
        }
        ExecutableElement tried = marked.get(Role.TRY);
        ExecutableElement action = marked.get(Role.ACTION);
        if (tried != null && action != null) {
            report.at(type, Message.C07, type.getSimpleName());
        } else if (tried != null) {
            checkOthers(type, others, Message.C13);
            marked.values().forEach(method -> checkDeclaration(type, method));
            checkTcc(type, tried, marked);
        } else if (action != null) {
            checkOthers(type, others, Message.C13_SAGA);
            marked.values().forEach(method -> checkDeclaration(type, method));
            checkSaga(type, action, marked);
        } else {
            report.at(type, Message.C02, type.getSimpleName());
        }
    }

    private void checkOthers(TypeElement type, List<ExecutableElement> others, Message message) {
        for (ExecutableElement method : others) {
            report.at(place(type, method), message, type.getSimpleName(), method.getSimpleName());
        }
    }

    private void checkDeclaration(TypeElement type, ExecutableElement method) {
        if (!method.getModifiers().contains(Modifier.ABSTRACT)) {
            report.at(place(type, method), Message.C14, method.getSimpleName());
        }
        for (TypeMirror thrown : method.getThrownTypes()) {
            if (!Inheritance.isA(thrown, "java.lang.RuntimeException", "java.lang.Error")) {
                report.at(place(type, method), Message.C12, method.getSimpleName(), TypeText.of(thrown));
            }
        }
    }

    private void checkTcc(TypeElement type, ExecutableElement tried, Map<Role, ExecutableElement> marked) {
        TypeMirror returned = tried.getReturnType();
        Element place = place(type, tried);
        if (hasTooManyValues(place, tried)) {
            return;
        }
        if (Inheritance.isLater(returned)) {
            report.at(place, Message.C10, tried.getSimpleName(), TypeText.of(returned));
            return;
        }
        if (returned.getKind() == TypeKind.BOOLEAN || Inheritance.isA(returned, "java.lang.Boolean")) {
            report.at(place, Message.C21, tried.getSimpleName());
            return;
        }
        TypeMirror asked = input(tried);
        if (isXa(tried)) {
            for (Role role : List.of(Role.CONFIRM, Role.CANCEL)) {
                ExecutableElement unused = marked.get(role);
                if (unused != null) {
                    report.at(place(type, unused), Message.C22, tried.getSimpleName(), role.mark());
                }
            }
            payloads.check(place, tried, asked, returned);
            return;
        }
        boolean returnsHold = returned.getKind() != TypeKind.VOID;
        TypeMirror held = returnsHold ? returned : asked;
        ExecutableElement confirm = marked.get(Role.CONFIRM);
        if (confirm == null) {
            report.at(type, Message.C04, type.getSimpleName(), tried.getSimpleName(), parameter(held, "held"));
        } else {
            checkSecond(type, confirm, Role.CONFIRM, held, tried, returnsHold ? "returns" : "takes");
        }
        ExecutableElement cancel = marked.get(Role.CANCEL);
        if (cancel == null) {
            report.at(type, Message.C05, type.getSimpleName(), tried.getSimpleName(), parameter(asked, "asked"));
        } else {
            checkSecond(type, cancel, Role.CANCEL, asked, tried, "takes, because it may never have answered");
        }
        payloads.check(place, tried, asked, held);
    }

    private static boolean isXa(ExecutableElement tried) {
        AnnotationMirror mark = Annotations.find(tried, Annotations.TRY);
        return mark != null && "true".equals(Annotations.member(mark, "xa"));
    }

    private void checkSaga(TypeElement type, ExecutableElement action, Map<Role, ExecutableElement> marked) {
        Element place = place(type, action);
        if (hasTooManyValues(place, action)) {
            return;
        }
        if (action.getReturnType().getKind() != TypeKind.VOID) {
            report.at(place, Message.C09, action.getSimpleName(), TypeText.of(action.getReturnType()));
        }
        TypeMirror asked = input(action);
        ExecutableElement compensate = marked.get(Role.COMPENSATE);
        if (compensate == null) {
            report.at(type, Message.C06, type.getSimpleName(), action.getSimpleName(), parameter(asked, "asked"));
        } else {
            checkSecond(type, compensate, Role.COMPENSATE, asked, action, "takes");
        }
        payloads.check(place, action, asked);
    }

    private boolean hasTooManyValues(Element place, ExecutableElement first) {
        int values = first.getParameters().size();
        if (values > 1) {
            report.at(place, Message.C11, first.getSimpleName(), values);
        }
        return values > 1;
    }

    /** Checks a method that the coordinator calls with what the first one took or returned. */
    private void checkSecond(TypeElement type, ExecutableElement method, Role role, TypeMirror wanted,
            ExecutableElement first, String why) {
        Element place = place(type, method);
        if (method.getReturnType().getKind() != TypeKind.VOID) {
            report.at(place, Message.C19, method.getSimpleName(), TypeText.of(method.getReturnType()));
        }
        List<? extends VariableElement> parameters = method.getParameters();
        boolean wantsNothing = wanted.getKind() == TypeKind.VOID;
        boolean fits = wantsNothing
                ? parameters.isEmpty()
                : parameters.size() == 1 && isSamePayload(parameters.get(0).asType(), wanted);
        if (!fits) {
            report.at(place, Message.C08, role.mark(), first.getSimpleName(), why,
                    wantsNothing ? "nothing" : TypeText.of(wanted), method.getSimpleName(),
                    parameter(wanted, "value"));
        }
    }

    /** Kotlin adds wildcards to the types of parameters, and not to those of results. */
    private boolean isSamePayload(TypeMirror one, TypeMirror other) {
        return types.isSameType(one, other) || withoutWildcards(one).equals(withoutWildcards(other));
    }

    private static String withoutWildcards(TypeMirror type) {
        return type.toString().replace("? extends ", "").replace(" ", "").replace('$', '.');
    }

    /** What a method takes; void if that is nothing. */
    private TypeMirror input(ExecutableElement method) {
        return method.getParameters().isEmpty()
                ? types.getNoType(TypeKind.VOID)
                : method.getParameters().get(0).asType();
    }

    private static String parameter(TypeMirror type, String name) {
        return type.getKind() == TypeKind.VOID ? "" : TypeText.of(type) + " " + name;
    }

    /** A method that comes from another interface is reported at the contract. */
    private static Element place(TypeElement type, @Nullable ExecutableElement method) {
        return method != null && type.equals(method.getEnclosingElement()) ? method : type;
    }
}
