package io.holdfast.cli.seata;

import java.lang.classfile.Annotation;
import java.lang.classfile.AnnotationValue;
import java.lang.classfile.AttributedElement;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassModel;
import java.lang.classfile.MethodModel;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** The annotations that decide whether Seata's client intercepts a call. Their packages differ between versions, so only names count. */
enum BeanAnnotation {
    LAUNCHER("GlobalTransactional", "GlobalLock"),
    ACTION("TwoPhaseBusinessAction", "CompensationBusinessAction"),
    CONTEXT_PARAMETER("BusinessActionContextParameter"),
    COMPONENT("Component", "Service", "Repository", "Controller", "RestController", "Configuration", "Named"),
    PARTICIPANT("LocalTCC", "SagaTransactional", "DubboService", "SofaService"),
    FACTORY("Bean"),
    SCOPE("Scope"),
    TEMPORARY_SCOPE("RefreshScope", "RequestScope", "SessionScope", "StepScope", "JobScope"),
    ASYNC("Async");

    private static final Set<String> NAMING_ELEMENTS = Set.of("value", "paramName", "scopeName");

    private final Pattern descriptors;

    BeanAnnotation(String... names) {
        this.descriptors = Pattern.compile("L(?:.*/)?(?:" + String.join("|", names) + ");");
    }

    boolean isOn(AttributedElement element) {
        return on(element).isPresent();
    }

    Optional<Annotation> on(AttributedElement element) {
        return among(annotationsOf(element));
    }

    /** Also searches the annotations of annotations, as Spring does and Seata does not. */
    Optional<Annotation> composedOn(AttributedElement element, ApplicationClasses classes) {
        List<Annotation> found = new ArrayList<>(annotationsOf(element));
        Set<ClassModel> expanded = new HashSet<>();
        for (int i = 0; i < found.size(); i++) {
            classes.find(found.get(i).className().stringValue()).filter(expanded::add)
                    .ifPresent(type -> found.addAll(annotationsOf(type)));
        }
        return among(found);
    }

    private static List<Annotation> annotationsOf(AttributedElement element) {
        return element.findAttribute(Attributes.runtimeVisibleAnnotations()).map(found -> found.annotations())
                .orElse(List.of());
    }

    Optional<Annotation> onParameter(MethodModel method, int index) {
        return method.findAttribute(Attributes.runtimeVisibleParameterAnnotations())
                .flatMap(found -> among(found.parameterAnnotations().get(index)));
    }

    private Optional<Annotation> among(List<Annotation> annotations) {
        return annotations.stream()
                .filter(annotation -> descriptors.matcher(annotation.className().stringValue()).matches()).findFirst();
    }

    /** Its name or value; empty for none. */
    static String textOf(Annotation annotation) {
        return annotation.elements().stream().filter(element -> NAMING_ELEMENTS.contains(element.name().stringValue()))
                .map(element -> element.value() instanceof AnnotationValue.OfString text ? text.stringValue() : "")
                .filter(text -> !text.isEmpty()).findFirst().orElse("");
    }
}
