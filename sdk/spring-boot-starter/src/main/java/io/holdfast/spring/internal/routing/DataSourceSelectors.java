package io.holdfast.spring.internal.routing;

import io.holdfast.spring.internal.analysis.AdviceChain;
import io.holdfast.spring.internal.analysis.AdviceKind;
import io.holdfast.spring.internal.analysis.ClassCode;
import io.holdfast.spring.internal.settings.Library;
import java.lang.reflect.Field;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Recognizes advice that selects the target of a routing data source: it writes a thread-local variable that the data source reads. Such
 * advice has no effect once a transaction has its connection. For one thread.
 */
public final class DataSourceSelectors {

    /** The advice may set the variable through a service, which uses a holder class. */
    private static final int DEPTH = 2;

    private final ConfigurableListableBeanFactory beans;
    private final ClassCode code;
    private @Nullable Set<Field> keys;

    public DataSourceSelectors(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
        this.code = new ClassCode(beans.getBeanClassLoader());
    }

    public boolean includes(AdviceChain.Link link) {
        if (link.kind() != AdviceKind.OTHER || !Library.JDBC.isPresent()) {
            return link.kind() == AdviceKind.DATA_SOURCE;
        }
        return !keys().isEmpty()
                && !Collections.disjoint(keys(),
                        variables(AdviceKind.implementation(link.advisor()), DataSourceSelectors::writes));
    }

    private Set<Field> keys() {
        Set<Field> known = keys;
        if (known == null) {
            known = new HashSet<>();
            for (DataSource source : beans.getBeanProvider(DataSource.class)) {
                Object target = AdviceChain.singletonTarget(source);
                while (target instanceof DelegatingDataSource wrapper && wrapper.getTargetDataSource() != null) {
                    target = AdviceChain.singletonTarget(wrapper.getTargetDataSource());
                }
                if (isRouting(target.getClass())) {
                    known.addAll(variables(ClassUtils.getUserClass(target), body -> true));
                }
            }
            keys = known;
        }
        return known;
    }

    /** Spring and baomidou use the same name for the base class. */
    private static boolean isRouting(@Nullable Class<?> type) {
        return type != null
                && (type.getSimpleName().equals("AbstractRoutingDataSource") || isRouting(type.getSuperclass()));
    }

    /** The thread-local fields that are used by the chosen ones among the methods of a class and those that they call. */
    private Set<Field> variables(Class<?> type, Predicate<ClassCode.Body> isChosen) {
        Set<ClassCode.Body> bodies = new HashSet<>();
        for (Class<?> level = type; level != null && !isLibrary(level); level = level.getSuperclass()) {
            bodies.addAll(code.methods(level).values());
        }
        for (int depth = 0; depth < DEPTH; depth++) {
            for (ClassCode.Member call : bodies.stream().flatMap(body -> body.calls().stream()).distinct().toList()) {
                Class<?> owner = code.load(call.owner());
                if (owner != null && !isLibrary(owner)) {
                    bodies.addAll(code.closure(owner, List.of(call.signature())));
                }
            }
        }
        Set<Field> found = new HashSet<>();
        bodies.stream().filter(isChosen).flatMap(body -> body.fields().stream()).forEach(member -> {
            Class<?> owner = code.load(member.owner());
            Field field = owner == null ? null : ReflectionUtils.findField(owner, member.signature());
            if (field != null && ThreadLocal.class.isAssignableFrom(field.getType())) {
                found.add(field);
            }
        });
        return found;
    }

    /** The variable holds the key itself, or a stack of keys. */
    private static boolean writes(ClassCode.Body body) {
        return body.calls().stream().anyMatch(call -> call.signature().startsWith("push(")
                || call.owner().endsWith("ThreadLocal") && call.signature().startsWith("set("));
    }

    private static boolean isLibrary(Class<?> type) {
        return Stream.of("java.", "org.springframework.", "org.slf4j.", "org.aspectj.", "io.holdfast.client.")
                .anyMatch(type.getName()::startsWith);
    }
}
