package io.holdfast.processor.internal;

import io.holdfast.api.internal.contract.BranchDeclaration;
import io.holdfast.api.internal.contract.ContractRules;
import io.holdfast.api.internal.contract.Role;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.lang.model.element.AnnotationMirror;
import javax.lang.model.element.Element;
import javax.lang.model.element.ExecutableElement;
import javax.lang.model.element.TypeElement;
import javax.lang.model.type.DeclaredType;
import javax.lang.model.type.TypeMirror;
import javax.lang.model.util.ElementFilter;
import javax.lang.model.util.Elements;
import org.jspecify.annotations.Nullable;

/** Applies the shared {@link ContractRules} and {@link Payloads}, and the two rules that need the whole compilation: C17 and C20. */
public final class BranchRule implements TypeRule {

    private final Elements elements;
    private final Payloads payloads;
    private final Report report;
    /** The contracts of this compilation by the names of their branches. */
    private final Map<String, TypeElement> branches = new HashMap<>();

    public BranchRule(Elements elements, Payloads payloads, Report report) {
        this.elements = elements;
        this.payloads = payloads;
        this.report = report;
    }

    @Override
    public void check(TypeElement type) {
        AnnotationMirror branch = Annotations.find(type, Annotations.BRANCH);
        if (branch == null) {
            checkStrayMarks(type);
            return;
        }
        BranchDeclaration<ExecutableElement> declaration = BranchElements.read(type, branch, elements);
        ContractRules.Result<ExecutableElement> result = ContractRules.check(declaration, ContractRules.Level.STRICT);
        result.violations().forEach(violation -> report.at(place(type, violation.method()), violation));
        String name = declaration.branchName();
        if (name != null && declaration.isInterface()) {
            checkUnique(type, name);
        }
        ExecutableElement entryPoint = result.entryPoint();
        if (entryPoint != null) {
            checkPayloads(type, entryPoint);
        }
    }

    private void checkStrayMarks(TypeElement type) {
        for (ExecutableElement method : ElementFilter.methodsIn(type.getEnclosedElements())) {
            Role role = Roles.declaredBy(method);
            if (role != null && !isCopiedByKotlin(type, method, role)) {
                report.at(method, Message.C20, type.getSimpleName(), method.getSimpleName(), role.annotation());
            }
        }
    }

    /** Kotlin repeats the marks of an interface on the methods that it generates for delegation and default bodies. */
    private static boolean isCopiedByKotlin(TypeElement type, ExecutableElement method, Role role) {
        return Annotations.has(type, "kotlin.Metadata") && type.getInterfaces().stream()
                .flatMap(contract -> ElementFilter
                        .methodsIn(((DeclaredType) contract).asElement().getEnclosedElements()).stream())
                .anyMatch(declared -> declared.getSimpleName().contentEquals(method.getSimpleName())
                        && Roles.declaredBy(declared) == role);
    }

    private void checkUnique(TypeElement type, String name) {
        TypeElement other = branches.putIfAbsent(name, type);
        if (other != null) {
            boolean sameName = other.getSimpleName().equals(type.getSimpleName());
            report.at(type, Message.C17, name, sameName ? other.getQualifiedName() : other.getSimpleName());
        }
    }

    private void checkPayloads(TypeElement type, ExecutableElement entryPoint) {
        List<TypeMirror> sent = new ArrayList<>();
        entryPoint.getParameters().forEach(parameter -> sent.add(parameter.asType()));
        if (Roles.declaredBy(entryPoint) == Role.TRY) {
            sent.add(entryPoint.getReturnType());
        }
        payloads.check(place(type, entryPoint), entryPoint, sent.toArray(TypeMirror[]::new));
    }

    /** A method that comes from another interface is reported at the contract. */
    private static Element place(TypeElement type, @Nullable ExecutableElement method) {
        return method != null && type.equals(method.getEnclosingElement()) ? method : type;
    }
}
