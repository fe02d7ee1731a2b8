package io.holdfast.spring.internal.analysis;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Set;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;

/** Reads the annotations of Spring Security by name, because the library is optional. */
public final class MethodSecurity {

    private static final String PERMIT_ALL = "jakarta.annotation.security.PermitAll";
    private static final Set<String> ANNOTATIONS = Set.of(PERMIT_ALL, "jakarta.annotation.security.RolesAllowed",
            "jakarta.annotation.security.DenyAll", "org.springframework.security.access.annotation.Secured",
            "org.springframework.security.access.prepost.PreAuthorize",
            "org.springframework.security.access.prepost.PostAuthorize");

    private MethodSecurity() {
    }

    /** Whether annotations explicitly allow a call without a user. */
    public static boolean permitsAll(Method method, Class<?> type) {
        List<? extends MergedAnnotation<?>> rules = rules(method, type);
        return !rules.isEmpty() && rules.stream().allMatch(MethodSecurity::permitsAll);
    }

    /** Whether annotations restrict who may call a method. */
    public static boolean restricts(Method method, Class<?> type) {
        return !rules(method, type).stream().allMatch(MethodSecurity::permitsAll);
    }

    private static boolean permitsAll(MergedAnnotation<?> rule) {
        return rule.getType().getName().equals(PERMIT_ALL)
                || rule.getValue("value").orElse("").toString().strip().matches("permitAll(\\(\\))?|true");
    }

    private static List<? extends MergedAnnotation<?>> rules(Method method, Class<?> type) {
        List<? extends MergedAnnotation<?>> own = rules(method);
        return own.isEmpty() ? rules(type) : own;
    }

    private static List<? extends MergedAnnotation<?>> rules(AnnotatedElement element) {
        return MergedAnnotations.from(element, SearchStrategy.TYPE_HIERARCHY).stream()
                .filter(annotation -> ANNOTATIONS.contains(annotation.getType().getName())).toList();
    }
}
