package io.holdfast.cli.seata;

import io.holdfast.cli.seata.Finding.Status;
import java.lang.classfile.AttributedElement;
import java.lang.classfile.ClassModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.NewObjectInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.reflect.AccessFlag;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the declarations for which Seata's client can omit a transaction, a branch or a parameter without an error. */
final class BeanRules {

    private static final Pattern RESERVED_PARAMETER = Pattern
            .compile("|actionName|host-name|action-start-time|useTCCFence|sys::.*");
    private static final Pattern ASYNCHRONOUS_RESULT = Pattern.compile(
            "(?:Completable|Listenable)?Future|CompletionStage|Callable|DeferredResult|WebAsyncTask|Mono|Flux");
    private static final Pattern SKIPPED_BEAN = Pattern.compile(".*(?:Config|Configuration|Properties)");
    private static final Pattern PLATFORM_TYPE = Pattern.compile("(?:javax?|jakarta|org\\.springframework)\\..*");
    private static final String RENAME = "rename the bean: the client skips names that end in Config, Configuration or Properties";
    private static final String SINGLETON = "make the bean a singleton: the client intercepts only its first instance";

    private final ApplicationClasses classes;
    private final Set<String> violations = new LinkedHashSet<>();
    private int beans;

    BeanRules(ApplicationClasses classes) {
        this.classes = classes;
    }

    List<Finding> check() {
        classes.all().forEach(this::checkType);
        List<Finding> findings = Stream.concat(missingSupertypes(),
                violations.stream().map(violation -> new Finding(Status.BLOCKED, violation))).toList();
        if (!findings.isEmpty()) {
            return findings;
        }
        return List.of(beans == 0
                ? new Finding(Status.ERROR,
                        "no class implements a method with Seata's annotations. Name the application and its libraries")
                : new Finding(Status.OK, "classes with Seata's annotations: " + beans));
    }

    private Stream<Finding> missingSupertypes() {
        return classes.all().stream().filter(this::mayInheritAnnotations).flatMap(classes::missingSupertypesOf)
                .filter(PLATFORM_TYPE.asMatchPredicate().negate()).distinct().map(name -> new Finding(Status.ERROR,
                        name + " is missing, and could declare a transaction or an action. Name its JAR file too"));
    }

    /** The components of libraries often extend types of optional dependencies. */
    private boolean mayInheritAnnotations(ClassModel type) {
        return BeanAnnotation.PARTICIPANT.isOn(type) || !annotatedMethodsOf(type).isEmpty()
                || !classes.isOfLibrary(type) && has(type, BeanAnnotation.COMPONENT)
                || type.methods().stream()
                        .anyMatch(method -> method.methodType().stringValue().contains("BusinessActionContext;"));
    }

    private void checkType(ClassModel type) {
        String name = type.thisClass().asInternalName().replace('/', '.');
        require(!BeanAnnotation.LAUNCHER.isOn(type), name,
                "annotate each method instead: the client can ignore the annotation of a type");
        type.methods().stream().filter(method -> has(method, BeanAnnotation.FACTORY))
                .forEach(factory -> checkFactory(factory, name + "." + factory.methodName().stringValue()));
        List<MethodModel> annotated = annotatedMethodsOf(type);
        if (annotated.isEmpty() || type.flags().has(AccessFlag.ABSTRACT)) {
            return;
        }
        beans++;
        require(!SKIPPED_BEAN.matcher(BeanAnnotation.COMPONENT.composedOn(type, classes).map(BeanAnnotation::textOf)
                .filter(text -> !text.isEmpty()).orElse(name)).matches(), name, RENAME);
        require(isSingleton(type), name, SINGLETON);
        require(annotated.stream().noneMatch(BeanAnnotation.LAUNCHER::isOn)
                || annotated.stream().noneMatch(BeanAnnotation.ACTION::isOn), name,
                "move its actions to another bean: beside @GlobalTransactional or @GlobalLock, they register no branch");
        annotated.forEach(method -> checkMethod(type, method, name + "." + method.methodName().stringValue()));
    }

    private void checkFactory(MethodModel factory, String name) {
        Stream<ClassDesc> created = factory.code().stream().flatMap(code -> code.elementStream())
                .flatMap(element -> element instanceof NewObjectInstruction creation
                        ? Stream.of(creation.className().asSymbol())
                        : Stream.empty());
        require(Stream.concat(Stream.of(factory.methodTypeSymbol().returnType()), created)
                .flatMap(type -> classes.find(type.descriptorString()).stream())
                .allMatch(type -> annotatedMethodsOf(type).isEmpty()),
                name, "use component scanning or @Import: the client can skip the result of a @Bean method");
    }

    /** The client does not search the interfaces of an interface. */
    private boolean isMarkedAsParticipant(ClassModel type, ClassModel declaring) {
        return (BeanAnnotation.PARTICIPANT.isOn(type) || BeanAnnotation.PARTICIPANT.isOn(declaring))
                && classes.hierarchyOf(type).stream().filter(each -> !each.flags().has(AccessFlag.INTERFACE))
                        .flatMap(each -> each.interfaces().stream())
                        .anyMatch(direct -> direct.asSymbol().equals(declaring.thisClass().asSymbol()));
    }

    private void checkMethod(ClassModel type, MethodModel annotated, String name) {
        List<MethodModel> namesakes = methodsOf(type)
                .filter(method -> method.methodName().equalsString(annotated.methodName().stringValue())).toList();
        List<MethodModel> declarations = namesakes.stream()
                .filter(method -> method.methodTypeSymbol().equals(annotated.methodTypeSymbol())).toList();
        MethodModel implementation = declarations.getFirst();
        require(implementation.flags().has(AccessFlag.PUBLIC) && !implementation.flags().has(AccessFlag.FINAL)
                && !implementation.flags().has(AccessFlag.STATIC), name,
                "make it public, and neither final nor static");
        require(!has(implementation, BeanAnnotation.ASYNC) && !has(type, BeanAnnotation.ASYNC)
                && !ASYNCHRONOUS_RESULT.matcher(annotated.methodTypeSymbol().returnType().displayName()).matches(),
                name, "make it synchronous");
        require(methodsOf(type).noneMatch(caller -> callsInOwnClass(caller, annotated)), name,
                "call it from another bean: a call within its class bypasses the proxy");
        if (BeanAnnotation.ACTION.isOn(annotated)) {
            require(isOfInterface(annotated) && namesakes.size() == declarations.size()
                    && declarations.stream().filter(BeanRules::isOfInterface).count() == 1, name,
                    "declare and annotate this action in exactly one interface, without overloads or type variables");
            require(!isOfInterface(annotated) || isMarkedAsParticipant(type, annotated.parent().orElseThrow()), name,
                    "implement its interface directly, with @LocalTCC, @SagaTransactional, @DubboService or @SofaService");
            checkParameters(annotated, implementation, name);
        } else {
            require(BeanAnnotation.LAUNCHER.isOn(implementation), name,
                    "annotate its implementation: the client can ignore an overridden annotation");
        }
    }

    private void checkParameters(MethodModel declaration, MethodModel implementation, String name) {
        Set<String> keys = new LinkedHashSet<>();
        for (int i = 0; i < declaration.methodTypeSymbol().parameterCount(); i++) {
            Optional<String> key = BeanAnnotation.CONTEXT_PARAMETER.onParameter(declaration, i)
                    .map(BeanAnnotation::textOf);
            String parameter = name + ", parameter " + (i + 1);
            require(key.equals(
                    BeanAnnotation.CONTEXT_PARAMETER.onParameter(implementation, i).map(BeanAnnotation::textOf)),
                    parameter,
                    "give it the same @BusinessActionContextParameter in the interface and the implementation");
            if (key.isPresent()) {
                require(keys.add(key.get()) && !RESERVED_PARAMETER.matcher(key.get()).matches(), parameter,
                        "its name '" + key.get() + "' is empty, repeated or used by the client");
                require(declaration.methodTypeSymbol().parameterType(i).equals(ConstantDescs.CD_String), parameter,
                        "pass it as a String");
            }
        }
    }

    private static boolean callsInOwnClass(MethodModel caller, MethodModel target) {
        String own = caller.parent().orElseThrow().thisClass().asInternalName();
        return caller.code().stream().flatMap(code -> code.elementStream())
                .anyMatch(element -> element instanceof InvokeInstruction call
                        && call.owner().asInternalName().equals(own)
                        && call.name().equalsString(target.methodName().stringValue())
                        && call.typeSymbol().equals(target.methodTypeSymbol()));
    }

    private List<MethodModel> annotatedMethodsOf(ClassModel type) {
        return methodsOf(type)
                .filter(method -> BeanAnnotation.LAUNCHER.isOn(method) || BeanAnnotation.ACTION.isOn(method)).toList();
    }

    /** An implementation precedes the methods that it overrides. */
    private Stream<MethodModel> methodsOf(ClassModel type) {
        return classes.hierarchyOf(type).stream().flatMap(each -> each.methods().stream())
                .filter(method -> !method.flags().has(AccessFlag.BRIDGE));
    }

    private static boolean isOfInterface(MethodModel method) {
        return method.parent().orElseThrow().flags().has(AccessFlag.INTERFACE);
    }

    private boolean has(AttributedElement element, BeanAnnotation annotation) {
        return annotation.composedOn(element, classes).isPresent();
    }

    private boolean isSingleton(AttributedElement bean) {
        return !has(bean, BeanAnnotation.TEMPORARY_SCOPE)
                && Set.of("", "singleton")
                        .contains(
                                BeanAnnotation.SCOPE.composedOn(bean, classes).map(BeanAnnotation::textOf).orElse(""));
    }

    private void require(boolean holds, String subject, String remedy) {
        if (!holds) {
            violations.add(subject + ": " + remedy);
        }
    }
}
