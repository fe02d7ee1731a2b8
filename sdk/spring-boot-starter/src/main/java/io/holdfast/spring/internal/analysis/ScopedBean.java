package io.holdfast.spring.internal.analysis;

import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.Scope;

/**
 * A bean whose instance can depend on the thread, as in the request scope.
 *
 * @param types the names of its classes and interfaces that belong to the application
 */
public record ScopedBean(String name, Scope scope, Set<String> types) {
    private static final Set<String> GLOBAL_SCOPES = Set.of("application", "refresh");

    static Stream<ScopedBean> in(ConfigurableListableBeanFactory beans) {
        return Stream.of(beans.getBeanDefinitionNames())
                .flatMap(name -> Stream.<ScopedBean>ofNullable(of(name, beans)));
    }

    private static @Nullable ScopedBean of(String name, ConfigurableListableBeanFactory beans) {
        String scopeName = Objects.requireNonNullElse(beans.getBeanDefinition(name).getScope(), "");
        Scope scope = GLOBAL_SCOPES.contains(scopeName) ? null : beans.getRegisteredScope(scopeName);
        Class<?> type = scope == null ? null : beans.getType(name, false);
        return scope == null || type == null
                ? null
                : new ScopedBean(name.replace("scopedTarget.", ""), scope,
                        Supertypes.of(type).filter(ReachableCode::isApplication).map(Class::getName)
                                .collect(Collectors.toSet()));
    }

    boolean isUsedBy(ClassCode.Body code) {
        return Stream.concat(code.calls().stream(), code.fields().stream())
                .anyMatch(member -> types.contains(member.owner()));
    }

    /** What selects the instance on this thread. */
    public @Nullable Object context() {
        if (scope.getClass().getName().startsWith("org.springframework.web.")) {
            return LibraryContext.REQUEST.value();
        }
        try {
            return scope.getConversationId();
        } catch (RuntimeException inactive) {
            return null;
        }
    }
}
