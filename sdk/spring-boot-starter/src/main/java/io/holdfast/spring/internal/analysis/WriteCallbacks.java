package io.holdfast.spring.internal.analysis;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.asm.Type;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.util.ReflectionUtils;

/** The application code that JPA, Spring Data and MyBatis-Plus call when a region writes its entities. */
final class WriteCallbacks {

    private static final String JPA = "jakarta.persistence.";
    private static final String SPRING_DATA = "org.springframework.data.";

    private final ClassCode classes;
    private final CodeRegion region;
    private final Set<String> created;
    private final List<Class<?>> written;

    WriteCallbacks(ClassCode classes, CodeRegion region) {
        this.classes = classes;
        this.region = region;
        created = region.created().collect(Collectors.toSet());
        written = Stream
                .concat(created.stream(),
                        region.bodies().stream().flatMap(body -> body.assigned().stream()).map(ClassCode.Member::owner))
                .distinct().filter(name -> !ReachableCode.isLibrary(name))
                .flatMap(name -> Stream.<Class<?>>ofNullable(classes.load(name))).toList();
    }

    /** The lifecycle methods of the entities and their listeners. */
    Stream<CodeRegion> ofEntities(ReachableCode code) {
        return written.stream().flatMap(entity -> Stream.concat(Stream.of(entity), listenersOf(entity))
                .flatMap(owner -> Stream.of(ReflectionUtils.getUniqueDeclaredMethods(owner)))
                .filter(method -> isCallback(method, entity)))
                .filter(method -> ReachableCode.isApplication(method.getDeclaringClass())).distinct()
                .map(method -> code.regionOf(method.getDeclaringClass(),
                        (method.getName() + Type.getMethodDescriptor(method))::equals));
    }

    private static Stream<Class<?>> listenersOf(Class<?> entity) {
        return MergedAnnotations.from(entity, MergedAnnotations.SearchStrategy.SUPERCLASS)
                .stream(JPA + "EntityListeners")
                .flatMap(listeners -> Stream.<Class<?>>of(listeners.getClassArray("value")));
    }

    private boolean isCallback(Method method, Class<?> entity) {
        return has(method, JPA + "PreUpdate") || has(method, JPA + "PostUpdate")
                || created.contains(entity.getName())
                        && (has(method, JPA + "PrePersist") || has(method, JPA + "PostPersist"));
    }

    /** The beans that fill in audit columns. */
    Stream<IndirectCode> auditors(ConfigurableListableBeanFactory beans) {
        boolean hasAuditor = written.stream().anyMatch(entity -> Supertypes.of(entity)
                .flatMap(WriteCallbacks::attributesOf)
                .anyMatch(field -> has(field, SPRING_DATA + "annotation.LastModifiedBy")
                        || created.contains(entity.getName()) && has(field, SPRING_DATA + "annotation.CreatedBy")));
        boolean fillsRows = region.calls().stream().anyMatch(call -> WritingCalls.includes(call)
                && Supertypes.of(call.type()).anyMatch(type -> type.getName().startsWith("com.baomidou.")));
        return Stream.concat(hasAuditor ? codeOf(SPRING_DATA + "domain.AuditorAware", beans) : Stream.empty(),
                fillsRows ? codeOf("com.baomidou.mybatisplus.core.handlers.MetaObjectHandler", beans) : Stream.empty());
    }

    /** As {@link #auditors}, whichever entities the region writes. */
    Stream<IndirectCode> possibleAuditors(ConfigurableListableBeanFactory beans) {
        return Stream.of("domain.AuditorAware", "auditing.DateTimeProvider")
                .flatMap(contract -> codeOf(SPRING_DATA + contract, beans));
    }

    private static Stream<AnnotatedElement> attributesOf(Class<?> type) {
        return Stream.concat(Stream.of(type.getDeclaredMethods()), Stream.of(type.getDeclaredFields())
                .flatMap(field -> !Modifier.isStatic(field.getModifiers()) && field.getType() != type
                        && has(field.getType(), JPA + "Embeddable")
                                ? Stream.concat(Stream.of(field), Stream.of(field.getType().getDeclaredFields()))
                                : Stream.of(field)));
    }

    private Stream<IndirectCode> codeOf(String contract, ConfigurableListableBeanFactory beans) {
        return Stream.<Class<?>>ofNullable(classes.load(contract))
                .flatMap(type -> Stream.of(beans.getBeanNamesForType(type, false, false)))
                .flatMap(name -> codeOfBean(name, beans));
    }

    /** A lambda has no class file, but its factory method leads to it. */
    private static Stream<IndirectCode> codeOfBean(String name, ConfigurableListableBeanFactory beans) {
        Object bean = beans.getBean(name);
        if (!bean.getClass().isSynthetic()) {
            return IndirectCode.methodsOf(bean);
        }
        return beans.containsBeanDefinition(name)
                && beans.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition
                && definition.getFactoryBeanName() != null && definition.getResolvedFactoryMethod() != null
                        ? Stream.of(new IndirectCode(
                                AdviceChain.singletonTarget(beans.getBean(definition.getFactoryBeanName())),
                                definition.getResolvedFactoryMethod()))
                        : Stream.empty();
    }

    private static boolean has(AnnotatedElement element, String annotation) {
        return MergedAnnotations.from(element).isPresent(annotation);
    }
}
