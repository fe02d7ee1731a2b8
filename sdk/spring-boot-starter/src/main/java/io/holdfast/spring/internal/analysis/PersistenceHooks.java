package io.holdfast.spring.internal.analysis;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.beans.factory.annotation.AnnotatedBeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.ClassPathScanningCandidateComponentProvider;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.core.type.AnnotationMetadata;

/** Finds the classes of an application that JPA or MyBatis may call during any statement: entities, listeners, converters, resolvers and plugins. Thread-safe. */
final class PersistenceHooks {

    /** A filter of Hibernate gets its parameters from a {@code Supplier}.  */
    private static final Pattern CONTRACT = Pattern.compile(
            "(jakarta\\.persistence|org\\.hibernate|org\\.springframework\\.data\\.(spel|auditing|mapping))\\..*|java\\.util\\.function\\.Supplier"
                    + "|org\\.apache\\.ibatis\\.(plugin|type|scripting|reflection|executor|cache)\\..*|com\\.baomidou\\..*\\.(plugins|handlers|incrementer|parser)\\..*");
    /** The factory method of such a bean can declare a hook as a lambda. */
    private static final Pattern CONFIGURES = Pattern.compile(CONTRACT.pattern()
            + "|.*\\.(SqlSessionFactory(Bean)?|MybatisSqlSessionFactoryBean|(Configuration|HibernateProperties|MybatisPlusProperties)Customizer|LocalContainerEntityManagerFactoryBean)");
    private static final Map<ConfigurableListableBeanFactory, List<String>> FOUND = Collections
            .synchronizedMap(new WeakHashMap<>());

    private PersistenceHooks() {
    }

    static List<String> namesIn(ConfigurableListableBeanFactory beans) {
        return AutoConfigurationPackages.has(beans) ? FOUND.computeIfAbsent(beans, PersistenceHooks::scan) : List.of();
    }

    private static List<String> scan(ConfigurableListableBeanFactory beans) {
        ClassPathScanningCandidateComponentProvider scanner = new ClassPathScanningCandidateComponentProvider(false) {
            @Override
            protected boolean isCandidateComponent(AnnotatedBeanDefinition definition) {
                return !definition.getMetadata().isInterface();
            }
        };
        scanner.setResourceLoader(new DefaultResourceLoader(beans.getBeanClassLoader()));
        scanner.addIncludeFilter((file, files) -> isHook(file.getAnnotationMetadata()));
        return AutoConfigurationPackages.get(beans).stream()
                .flatMap(name -> scanner.findCandidateComponents(name).stream())
                .flatMap(found -> Stream.ofNullable(found.getBeanClassName())).distinct().toList();
    }

    private static boolean isHook(AnnotationMetadata type) {
        return Stream
                .of(Stream.of(type.getInterfaceNames()), Stream.ofNullable(type.getSuperClassName()),
                        type.getAnnotationTypes().stream(),
                        type.getDeclaredMethods().stream().flatMap(method -> method.getAnnotations().stream())
                                .map(mark -> mark.getType().getName()))
                .flatMap(names -> names).filter(name -> !name.startsWith("jakarta.persistence.Persistence"))
                .anyMatch(CONTRACT.asMatchPredicate())
                || type.getAnnotatedMethods(Bean.class.getName()).stream()
                        .anyMatch(factory -> CONFIGURES.matcher(factory.getReturnTypeName()).matches());
    }
}
