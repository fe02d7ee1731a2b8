package io.holdfast.spring.internal.transaction;

import io.holdfast.client.internal.caller.Fingerprint;
import io.holdfast.spring.internal.analysis.Supertypes;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * The parameters of an update of MyBatis, as the plugin for {@code @Version} of MyBatis-Plus uses and changes them.
 *
 * @param parameter of the statement
 */
public record VersionedUpdate(@Nullable Object parameter) {

    private static final String VERSION = "com.baomidou.mybatisplus.annotation.Version";
    public static final boolean IS_POSSIBLE = ClassUtils.isPresent(VERSION, VersionedUpdate.class.getClassLoader());
    private static final ClassValue<Optional<Field>> VERSION_FIELDS = new ClassValue<>() {
        @Override
        protected Optional<Field> computeValue(Class<?> entity) {
            List<Field> found = new ArrayList<>();
            ReflectionUtils.doWithFields(entity, found::add,
                    field -> MergedAnnotations.from(field).isPresent(VERSION) && field.trySetAccessible());
            return found.stream().findFirst();
        }
    };

    public @Nullable Object entity() {
        return value("et");
    }

    /** The plugin adds it to an update by id; null for any other. */
    public @Nullable Object originalVersion() {
        return value("MP_OPTLOCK_VERSION_ORIGINAL");
    }

    public boolean hasWrapper() {
        return value("ew") != null;
    }

    /** In its wrapper mode the plugin adds the next version to the values of the wrapper. */
    public boolean hasVersionInWrapper() {
        return wrapperValues().containsKey("#updatedVersionVal#");
    }

    /** The value of the condition that was added last. */
    public @Nullable Object lastValueOfWrapper() {
        Map<?, ?> values = wrapperValues();
        return values.get(
                "MPGENVAL" + values.keySet().stream().filter(key -> key.toString().startsWith("MPGENVAL")).count());
    }

    private Map<?, ?> wrapperValues() {
        return field(value("ew"), "paramNameValuePairs") instanceof Map<?, ?> values ? values : Map.of();
    }

    public static boolean isLockerAmong(Stream<?> plugins) {
        return plugins.flatMap(
                plugin -> field(plugin, "interceptors") instanceof List<?> inner ? inner.stream() : Stream.empty())
                .flatMap(inner -> Supertypes.of(inner.getClass()))
                .anyMatch(type -> type.getSimpleName().equals("OptimisticLockerInnerInterceptor"));
    }

    private static @Nullable Object field(@Nullable Object owner, String name) {
        DirectFieldAccessor fields = owner == null ? null : new DirectFieldAccessor(owner);
        return fields != null && fields.isReadableProperty(name) ? fields.getPropertyValue(name) : null;
    }

    /** The map of MyBatis throws for an absent key. */
    private @Nullable Object value(String key) {
        return parameter instanceof Map<?, ?> values && values.containsKey(key) ? values.get(key) : null;
    }

    public static @Nullable Object versionOf(Object entity) {
        return VERSION_FIELDS.get(entity.getClass()).map(field -> ReflectionUtils.getField(field, entity)).orElse(null);
    }

    static void restoreVersion(Object entity, Object version) {
        VERSION_FIELDS.get(entity.getClass()).ifPresent(field -> ReflectionUtils.setField(field, entity, version));
    }

    static String idOf(Object entity) {
        DirectFieldAccessor fields = new DirectFieldAccessor(entity);
        String id = Fingerprint.idOf(entity);
        return id.isEmpty() && fields.isReadableProperty("id") ? String.valueOf(fields.getPropertyValue("id")) : id;
    }
}
