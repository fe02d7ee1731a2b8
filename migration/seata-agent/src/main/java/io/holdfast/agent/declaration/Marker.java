package io.holdfast.agent.declaration;

import java.lang.annotation.Annotation;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import net.bytebuddy.description.annotation.AnnotationDescription;
import net.bytebuddy.description.annotation.AnnotationSource;
import net.bytebuddy.description.type.TypeDescription;

/** The client's annotations, in both of its namespaces. */
enum Marker {
    TRANSACTION("spring.annotation.GlobalTransactional"),
    LOCK("spring.annotation.GlobalLock"),
    ACTION("rm.tcc.api.TwoPhaseBusinessAction", "saga.rm.api.CompensationBusinessAction"),
    PARAMETER("rm.tcc.api.BusinessActionContextParameter");

    private final Set<String> names = new HashSet<>();

    Marker(String... classNames) {
        for (String className : classNames) {
            names.add("io.seata." + className);
            names.add("org.apache.seata." + className);
        }
    }

    boolean is(Annotation annotation) {
        return names.contains(annotation.annotationType().getName());
    }

    /** Direct annotations precede those within composed ones. */
    Stream<AnnotationDescription> on(AnnotationSource element) {
        return annotationsOf(element).stream().filter(this::matches);
    }

    static boolean isAnyOn(AnnotationSource element) {
        for (AnnotationDescription annotation : annotationsOf(element)) {
            if (TRANSACTION.matches(annotation) || LOCK.matches(annotation) || ACTION.matches(annotation)) {
                return true;
            }
        }
        return false;
    }

    private boolean matches(AnnotationDescription annotation) {
        return names.contains(annotation.getAnnotationType().getName());
    }

    private static List<AnnotationDescription> annotationsOf(AnnotationSource element) {
        List<AnnotationDescription> found = new ArrayList<>(element.getDeclaredAnnotations());
        Set<String> expanded = new HashSet<>();
        for (int i = 0; i < found.size(); i++) {
            TypeDescription type = found.get(i).getAnnotationType();
            if (!Types.isLibrary(type.getName()) && expanded.add(type.getName())) {
                found.addAll(type.getDeclaredAnnotations());
            }
        }
        return found;
    }
}
