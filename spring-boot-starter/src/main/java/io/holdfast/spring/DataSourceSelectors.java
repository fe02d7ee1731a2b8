package io.holdfast.spring;

import java.lang.reflect.Field;
import java.util.Collections;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.util.ClassUtils;

/**
 * Recognizes advice that selects the target of a routing data source: it uses a class with a thread-local variable that the data source
 * uses too. Such advice has no effect once a transaction has its connection. For one thread.
 */
final class DataSourceSelectors {

    private static final boolean HAS_JDBC = ClassUtils.isPresent(
            "org.springframework.jdbc.datasource.DelegatingDataSource", DataSourceSelectors.class.getClassLoader());
    /** The advice may set the variable through a service, which uses a holder class. */
    private static final int DEPTH = 2;

    private final ConfigurableListableBeanFactory beans;
    private final ClassCode code;
    private @Nullable Set<Class<?>> holders;

    DataSourceSelectors(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
        this.code = new ClassCode(beans.getBeanClassLoader());
    }

    boolean includes(AdviceChain.Link link) {
        if (link.kind() != AdviceKind.OTHER || !HAS_JDBC) {
            return link.kind() == AdviceKind.DATA_SOURCE;
        }
        return !holders().isEmpty()
                && !Collections.disjoint(holders(), holdersUsedBy(AdviceKind.implementation(link.advisor()), DEPTH));
    }

    private Set<Class<?>> holders() {
        Set<Class<?>> known = holders;
        if (known == null) {
            known = new HashSet<>();
            for (DataSource source : beans.getBeanProvider(DataSource.class)) {
                Object target = AdviceChain.singletonTarget(source);
                while (target instanceof DelegatingDataSource wrapper && wrapper.getTargetDataSource() != null) {
                    target = AdviceChain.singletonTarget(wrapper.getTargetDataSource());
                }
                if (isRouting(target.getClass())) {
                    known.addAll(holdersUsedBy(ClassUtils.getUserClass(target), DEPTH));
                }
            }
            holders = known;
        }
        return known;
    }

    /** Spring and baomidou use the same name for the base class. */
    private static boolean isRouting(@Nullable Class<?> type) {
        return type != null
                && (type.getSimpleName().equals("AbstractRoutingDataSource") || isRouting(type.getSuperclass()));
    }

    private Set<Class<?>> holdersUsedBy(Class<?> type, int depth) {
        Set<Class<?>> found = new HashSet<>();
        if (Stream.of("java.", "org.springframework.", "org.slf4j.", "org.aspectj.", "io.holdfast.client.")
                .anyMatch(type.getName()::startsWith)) {
            return found;
        }
        if (Stream.of(type.getDeclaredFields()).map(Field::getType).anyMatch(ThreadLocal.class::isAssignableFrom)) {
            found.add(type);
        }
        if (depth > 0) {
            code.methods(type).values().stream()
                    .flatMap(body -> Stream.concat(body.calls().stream(), body.fields().stream()))
                    .map(ClassCode.Member::owner).distinct().forEach(name -> {
                        Class<?> used = code.load(name);
                        if (used != null && used != type) {
                            found.addAll(holdersUsedBy(used, depth - 1));
                        }
                    });
        }
        return found;
    }
}
